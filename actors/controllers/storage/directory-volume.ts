/** Which claims the built-in provisioner supports, and the volumes that it creates. Pure. */
import { storageClassOf } from '../../../schemas/kinds/pod/claim-spec.js';
import {
  DIRECTORY_FINALIZER,
  DIRECTORY_NODES,
  DIRECTORY_PROVISIONER,
  STANDS_IN_FOR,
} from '../../../schemas/kinds/storage/directory-volumes.js';
import { PROVISIONED_BY, PROVISIONER } from '../../../schemas/kinds/storage/volume-annotations.js';
import { UNDELETE } from '../../../schemas/messages/deleted-volumes.js';
import type { VolumeDirectory } from '../../../schemas/messages/node-link.js';
import type { KubeObject, PersistentVolume, PersistentVolumeClaim } from '../../../schemas/meta/object.js';
import type { Draft } from '../../../runtime/writes/resource-client.js';
import { isCompleted } from './volume-binding.js';

const HOSTNAME = 'kubernetes.io/hostname';
const ONE_NODE: readonly string[] = ['ReadWriteOnce', 'ReadWriteOncePod'];

/** Whether the claim waits for the provisioner. */
export function awaitsDirectory({ metadata, spec }: PersistentVolumeClaim): boolean {
  return (
    !spec.volumeName && !metadata.deletionTimestamp && metadata.annotations?.[PROVISIONER] === DIRECTORY_PROVISIONER
  );
}

/** Whether the claim waits for a deleted volume. */
export const awaitsUndelete = (claim: PersistentVolumeClaim): boolean =>
  claim.metadata.annotations?.[UNDELETE] !== undefined && !claim.metadata.deletionTimestamp && !isCompleted(claim);

/** Returns why a directory cannot satisfy the claim, or undefined if it can. */
export function findUnsupportedFeature({ spec }: PersistentVolumeClaim): string | undefined {
  const mode = spec.accessModes?.find((each) => !ONE_NODE.includes(each));
  if (mode)
    return `a directory on one node's disk cannot be ${mode}: only ReadWriteOnce and ReadWriteOncePod are supported`;
  if (spec.volumeMode === 'Block') return 'a directory is not a block device: only volumeMode Filesystem is supported';
  if (spec.dataSource || spec.dataSourceRef)
    return 'data sources are not supported: this class only creates empty directories. To clone a claim or restore a snapshot, use the StorageClass of a CSI driver';
  if (spec.selector) return 'claim Selector is not supported';
  return undefined;
}

/** The volume is named after the claim's UID, which makes provisioning idempotent. */
export function directoryOf({ metadata }: PersistentVolumeClaim): VolumeDirectory {
  return { volume: `pvc-${metadata.uid}`, namespace: metadata.namespace ?? '', claim: metadata.name };
}

/** Whether the provisioner must reclaim the volume: it is unbound and terminating, or Released with policy Delete. */
export function needsReclaim({ metadata, spec, status }: PersistentVolume): boolean {
  if (metadata.deletionTimestamp) {
    return status?.phase !== 'Bound' && metadata.finalizers?.includes(DIRECTORY_FINALIZER) === true;
  }
  return status?.phase === 'Released' && spec.persistentVolumeReclaimPolicy === 'Delete';
}

interface VolumeSettings {
  readonly name: string;
  readonly node: KubeObject;
  readonly path: string;
  readonly annotations: Readonly<Record<string, string>>;
  readonly reclaimPolicy?: string | undefined;
}

/** Returns the volume for a claim whose directory is at `path` on the node. */
export function directoryVolume(claim: PersistentVolumeClaim, settings: VolumeSettings): Draft {
  const { node, path, annotations, reclaimPolicy = 'Delete' } = settings;
  const { namespace, name, uid } = claim.metadata;
  const { [HOSTNAME]: host = node.metadata.name, [STANDS_IN_FOR]: machine } = node.metadata.labels ?? {};
  const next = machine ? [machine] : [];
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: {
      name: settings.name,
      annotations: {
        ...annotations,
        [PROVISIONED_BY]: DIRECTORY_PROVISIONER,
        [DIRECTORY_NODES]: [node.metadata.name, ...next].join(),
      },
      finalizers: [DIRECTORY_FINALIZER],
    },
    spec: {
      capacity: { storage: claim.spec.resources?.requests?.['storage'] },
      accessModes: claim.spec.accessModes,
      volumeMode: 'Filesystem',
      persistentVolumeReclaimPolicy: reclaimPolicy,
      storageClassName: storageClassOf(claim),
      claimRef: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name, uid },
      local: { path },
      nodeAffinity: {
        required: {
          nodeSelectorTerms: [{ matchExpressions: [{ key: HOSTNAME, operator: 'In', values: [host, ...next] }] }],
        },
      },
    },
  };
}
