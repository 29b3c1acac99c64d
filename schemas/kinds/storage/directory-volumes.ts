/**
 * The built-in provisioner, whose volumes are directories on the nodes' disks. Its StorageClass is created at bootstrap
 * as the default class.
 */
import type { VolumeDirectory } from '../../messages/node-link.js';
import type { PersistentVolume } from '../../meta/object.js';
import { PROVISIONED_BY } from './volume-annotations.js';
import { DEFAULT_MARK } from './storage-class.js';

export const DIRECTORY_PROVISIONER = 'troupe.dev/folder';

/** Annotation on a volume: a comma-separated list of the nodes that may have its directory. */
export const DIRECTORY_NODES = 'volume.troupe.dev/nodes';

/**
 * Label on a simulated node that exists only while the machine has no container runtime: the name that the
 * machine's real node will have.
 */
export const STANDS_IN_FOR = 'node.troupe.dev/stands-in-for';

/**
 * The nominal path of volumes on simulated nodes. The real node that replaces a simulated one creates the directory
 * when it takes over the volume.
 */
export const SIMULATED_VOLUMES_PATH = '/simulated/claimed-volumes';

/** Annotation on a volume: "false" bypasses the trash. Set from the StorageClass's parameter `keepDeleted`. */
export const KEEP_DELETED = 'volume.troupe.dev/keep-deleted';

/** Annotation on a volume: the UID of the last VolumeTransfer. Its node and path can change only together with this. */
export const LAST_TRANSFER = 'volume.troupe.dev/transfer';

/** Blocks deletion of a volume until its directory has been deleted, or left in place under the Retain policy. */
export const DIRECTORY_FINALIZER = 'volume.troupe.dev/folder';

export const builtInStorageClass = (isDefault: boolean) => ({
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'standard', ...(isDefault && { annotations: { [DEFAULT_MARK]: 'true' } }) },
  provisioner: DIRECTORY_PROVISIONER,
  reclaimPolicy: 'Delete',
  volumeBindingMode: 'WaitForFirstConsumer',
});

/**
 * Returns the directory of a volume from the built-in provisioner, and the nodes that may have it. Returns undefined
 * for other volumes.
 */
export function directoryOfVolume({
  metadata,
  spec,
}: PersistentVolume): (VolumeDirectory & { nodes: string[] }) | undefined {
  const { [PROVISIONED_BY]: provisioner, [DIRECTORY_NODES]: nodes } = metadata.annotations ?? {};
  if (provisioner !== DIRECTORY_PROVISIONER || !nodes) return undefined;
  const { namespace = '', name: claim = '' } = spec.claimRef ?? {};
  return { volume: metadata.name, namespace, claim, nodes: nodes.split(',') };
}
