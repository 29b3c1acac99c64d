/** Lists everything that workloads need, and whether a backup has it. Pure, and shared with the dashboard. */
import type { KubeObject } from '../meta/object.js';
import type { BackupPolicy } from './backup-policy.js';
import { claimItems, releasedItems } from './claim-items.js';
import type { VolumeBackup, VolumeSnapshot } from './volume-backup.js';
import { workloadItems } from './workload-items.js';

/** A list that the user may not read can be empty. The result then has what the other lists show. */
export interface InventorySource {
  readonly claims: readonly KubeObject[];
  readonly records: readonly VolumeBackup[];
  readonly volumes: readonly KubeObject[];
  /** The objects of `WORKLOAD_TYPES`, which include pods. Each must have its `kind`. */
  readonly workloads: readonly KubeObject[];
  readonly namespaces: readonly KubeObject[];
  /** Null if backups are not enabled, and undefined if the user may not know. */
  readonly policy: { readonly spec: Pick<BackupPolicy['spec'], 'targetId'> } | null | undefined;
}

export const WORKLOAD_TYPES = [
  { kind: 'Pod', type: 'pods', root: '/api/v1' },
  { kind: 'Deployment', type: 'deployments.apps', root: '/apis/apps/v1' },
  { kind: 'ReplicaSet', type: 'replicasets.apps', root: '/apis/apps/v1' },
  { kind: 'StatefulSet', type: 'statefulsets.apps', root: '/apis/apps/v1' },
  { kind: 'DaemonSet', type: 'daemonsets.apps', root: '/apis/apps/v1' },
  { kind: 'CronJob', type: 'cronjobs.batch', root: '/apis/batch/v1' },
  { kind: 'Job', type: 'jobs.batch', root: '/apis/batch/v1' },
] as const;

/**
 * - `Covered`: the last backup has it.
 * - `Pending`: no backup has it yet, but the next one will.
 * - `Failed`: its last backup failed. An older one may exist.
 * - `Uncovered`: no backup will have it until the user acts.
 * - `Empty`: a claim that has no volume yet, and so no data.
 * - `Accepted`: the user has accepted that no backup has it.
 * - `ReadOnly`: a bind mount that no container changes. It comes from the project or the machine.
 */
export type CoverageState = 'Covered' | 'Pending' | 'Failed' | 'Uncovered' | 'Empty' | 'Accepted' | 'ReadOnly';

export interface Coverage {
  readonly state: CoverageState;
  /** Why it is not `Covered`. */
  readonly message?: string | undefined;
  /** What the user can do about that. Commands are in backticks. */
  readonly fix?: string | undefined;
  /** The newest snapshot of this data, with its time and size. */
  readonly last?: VolumeSnapshot | undefined;
}

export interface InventoryItem extends Coverage {
  readonly kind: 'Claim' | 'HostPath' | 'ReleasedVolume' | 'Storage' | 'Image';
  readonly namespace: string;
  /** The name of a claim or a volume, a path, an address or an image. */
  readonly name: string;
  /** Such as `the claim data` or `the host path /srv`. */
  readonly description: string;
  /** The objects that declare it, such as `Deployment/web` or `PersistentVolumeClaim/data`. Never empty. */
  readonly objects: readonly string[];
  /** The name of its VolumeBackup, for a claim and for a host path that backups include. */
  readonly record?: string | undefined;
  /** The nodes that have a host path or an image, as far as they are known. */
  readonly nodes?: readonly string[];
  /** For a stack's service. */
  readonly stack?: { readonly name: string; readonly directory: string | undefined } | undefined;
}

/** Sorted by namespace. Within each, the claims come first. */
export function takeInventory(source: InventorySource): InventoryItem[] {
  const items = [...claimItems(source), ...workloadItems(source), ...releasedItems(source)];
  return items.sort((a, b) => Number(a.namespace > b.namespace) - Number(a.namespace < b.namespace));
}

/** Whether a loss of the machine would lose something that the user has not agreed to lose. */
export const isAtRisk = ({ state }: Coverage): boolean => ['Pending', 'Failed', 'Uncovered'].includes(state);

/** Such as `shop/data` for a claim, and otherwise `shop: the host path /srv`. */
export const labelOf = ({ kind, namespace, name, description }: InventoryItem): string =>
  kind === 'Claim' ? `${namespace}/${name}` : `${namespace}: ${description}`;
