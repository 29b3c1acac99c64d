/** What the backup controller knows of the cluster. */
import { type NodeItem, nodesView } from '../../../actors/controllers/node-view.js';
import { claimsView, volumesView } from '../../../actors/controllers/storage/volume-views.js';
import type { Clock } from '../../../runtime/process/clock.js';
import type { View, Views, ViewSpec } from '../../../runtime/views/view.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { BACKUP_POLICY_TYPE, type BackupPolicy } from '../../../schemas/backups/backup-policy.js';
import { BACKUP_TYPE, type Backup } from '../../../schemas/backups/backup.js';
import { VOLUME_BACKUP_TYPE, type VolumeBackup } from '../../../schemas/backups/volume-backup.js';
import { VOLUME_TRANSFER_TYPE, type VolumeTransfer } from '../../../schemas/backups/volume-transfer.js';
import { claimsOf } from '../../../schemas/kinds/pod/pod-claims.js';
import { directoryOfVolume } from '../../../schemas/kinds/storage/directory-volumes.js';
import {
  keyOf,
  type ObjectKey,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
} from '../../../schemas/meta/object.js';
import { isTerminalPhase } from '../../../schemas/meta/pod-phase.js';
import type { NodeJobs } from './node-jobs.js';

interface ClaimUser {
  readonly pod: Pod;
  /** Without generic ephemeral volumes. */
  readonly claims: readonly ObjectKey[];
}

export interface BackupViews {
  readonly policies: View<BackupPolicy>;
  readonly runs: View<Backup>;
  readonly records: View<VolumeBackup>;
  readonly transfers: View<VolumeTransfer>;
  readonly claims: View<PersistentVolumeClaim>;
  readonly volumes: View<PersistentVolume>;
  readonly nodes: View<NodeItem>;
  readonly users: View<ClaimUser>;
}

export interface BackupParts {
  readonly views: BackupViews;
  readonly jobs: NodeJobs;
  readonly clock: Clock;
}

/** What one reconcile works with. */
export type BackupWork = BackupParts & { readonly client: ResourceClient };

const whole = <T>(type: string): ViewSpec<T> => ({ type, project: (object) => object as T });
const policiesView = whole<BackupPolicy>(BACKUP_POLICY_TYPE);
const runsView = whole<Backup>(BACKUP_TYPE);
const recordsView = whole<VolumeBackup>(VOLUME_BACKUP_TYPE);
const transfersView: ViewSpec<VolumeTransfer> = {
  ...whole(VOLUME_TRANSFER_TYPE),
  indexes: {
    claim: ({ metadata, status }) => status?.volumes?.map(({ claim }) => keyOf(metadata.namespace, claim)) ?? [],
  },
};
const usersView: ViewSpec<ClaimUser> = {
  type: 'pods',
  readsSummaries: true,
  concerns: (_, fields) => !isTerminalPhase(fields['status.phase']),
  project(object) {
    const claims = claimsOf(object as Pod).flatMap(({ key, isEphemeral }) => (isEphemeral ? [] : key));
    return claims.length > 0 ? { pod: object as Pod, claims } : undefined;
  },
  indexes: { claim: ({ claims }) => claims },
};

export const openViews = async (views: Views): Promise<BackupViews> => ({
  policies: await views.of(policiesView),
  runs: await views.of(runsView),
  records: await views.of(recordsView),
  transfers: await views.of(transfersView),
  claims: await views.of(claimsView),
  volumes: await views.of(volumesView),
  nodes: await views.of(nodesView),
  users: await views.of(usersView),
});

export async function refresh(views: BackupViews): Promise<void> {
  await Promise.all(Object.values(views).map((view: View<unknown>) => view.fresh()));
}

export const itemsOf = <T>(view: View<T>): T[] => Array.from(view.all(), ([, item]) => item);

export const podsOf = ({ users }: BackupViews, claims: readonly ObjectKey[]): Pod[] => [
  ...new Set(claims.flatMap((claim) => Array.from(users.by('claim', claim), ({ pod }) => pod))),
];

/** Adds the claims that share a pod with these, directly or through others. */
export function withSiblings({ users }: BackupViews, claims: readonly ObjectKey[]): ObjectKey[] {
  const found = new Set(claims);
  for (const claim of found)
    for (const user of users.by('claim', claim)) for (const other of user.claims) found.add(other);
  return [...found];
}

export interface LocalVolume {
  readonly volume: PersistentVolume;
  readonly node: string;
}

/** Returns the claim's built-in volume, or why it has none. */
export function locate({ claims, volumes, nodes }: BackupViews, key: ObjectKey): LocalVolume | string {
  const claim = claims.get(key);
  if (!claim) return 'it does not exist';
  const volume = volumes.get(claim.spec.volumeName ?? '');
  // A claim can name any volume.
  if (!volume || volume.spec.claimRef?.uid !== claim.metadata.uid) return 'it has no volume in this cluster';
  const names = directoryOfVolume(volume)?.nodes;
  if (names) return { volume, node: names.findLast((name) => nodes.get(name)) ?? names[0]! };
  const { csi, nfs } = volume.spec;
  return `its volume is not built in, but ${csi ? `of the CSI driver ${csi.driver}` : nfs ? 'on NFS' : 'statically provisioned'}`;
}

export const isReady = (node: NodeItem | undefined): boolean => node?.conditions['Ready'] === 'True';

/** Whether an administrator has declared that the node runs nothing any more. */
export const isLost = (node: NodeItem | undefined): boolean =>
  !node || (!isReady(node) && node.taints.some(({ key }) => key === 'node.kubernetes.io/out-of-service'));
