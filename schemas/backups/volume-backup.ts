/**
 * The VolumeBackup type: the snapshots of the claim with the same name, or of a host path. It outlives the claim, but
 * not the namespace. Users can restore what it lists, so only administrators may write it.
 */
import type { DeletedClaim } from '../messages/deleted-volumes.js';
import type { KubeObject } from '../meta/object.js';
import { BACKUP_GROUP, type Catalog, type Snapshot } from './backup-policy.js';

export const VOLUME_BACKUP_TYPE = `volumebackups.${BACKUP_GROUP}`;

/** Annotation on a claim: a `BackupMethod`, or `Skip`. On a workload, it applies to the host paths. */
export const BACKUP_METHOD = 'backup.troupe.dev/method';
/** Annotation on a pod: the command of the method `Command`, as a JSON array or for `sh -c`. */
export const BACKUP_COMMAND = 'backup.troupe.dev/command';
/** Annotation on a pod: where the command runs. By default, in the first container that mounts the claim. */
export const BACKUP_CONTAINER = 'backup.troupe.dev/container';
/** Annotation on a workload: the host paths to back up, separated by commas. A mount path names its host path. */
export const BACKUP_INCLUDE = 'backup.troupe.dev/include';
/** Annotation on a workload, a PersistentVolume or a Namespace: what needs no backup, or `*` for all that has none. */
export const BACKUP_ACCEPT_GAP = 'backup.troupe.dev/accept-gap';
/** The annotations that a workload or its pod template can have. */
export const WORKLOAD_SETTINGS = [BACKUP_INCLUDE, BACKUP_ACCEPT_GAP, BACKUP_METHOD];

export const backupMethods = ['Pause', 'Command', 'Live'] as const;
export type BackupMethod = (typeof backupMethods)[number];

/** Its only top-level entry is the volume's directory, or for `Command` the file `dump`. */
export interface VolumeSnapshot extends Snapshot {
  readonly method: BackupMethod;
  readonly node: string;
  /** The node's address at that time, which tells a machine from its clone. Only the catalog has it. */
  readonly nodeAddress?: string | undefined;
  /** The claim whose data it has. If it is absent, `isSnapshotOf` decides. */
  readonly claimUid?: string | undefined;
  readonly pauseMs?: number | undefined;
  /** The host path whose data it has. Its top-level entry is then a directory or a file, named like the VolumeBackup. */
  readonly hostPath?: string | undefined;
  /** The claim's method is `Command`, but no pod could run it, so this is a copy of its files. */
  readonly replacesDump?: boolean | undefined;
}

export type ClaimDetails = Omit<DeletedClaim, 'volume' | 'namespace' | 'claim'>;

export interface VolumeBackupStatus extends Catalog<VolumeSnapshot> {
  /** What the last Backup did with the claim. `Skipped` was the user's choice; `NotCovered` was not. */
  readonly result?: 'BackedUp' | 'Failed' | 'Skipped' | 'NotCovered';
  /** Why it was not backed up. */
  readonly message?: string | undefined;
  readonly time?: string;
  readonly backupUid?: string;
  /** The claim that the result is about. */
  readonly claimUid?: string | undefined;
  /** Set once the cluster's target has differed from that of the last snapshot. */
  readonly currentTargetId?: string | undefined;
  /** For a host path: the node that the result is about. */
  readonly node?: string | undefined;
  /** For creating the claim again. */
  readonly claim?: ClaimDetails;
}

export type VolumeBackup = Pick<KubeObject, 'apiVersion' | 'kind' | 'metadata'> & {
  readonly status?: VolumeBackupStatus;
};

/** The newest snapshot that is not after `atMs`. */
export const findSnapshot = <S extends Snapshot>(snapshots: readonly S[], atMs = Infinity): S | undefined =>
  snapshots.findLast(({ time }) => new Date(time).getTime() <= atMs);

/** Leaves out the copies that stand in for dumps, unless there is no dump. */
export const preferDumps = (snapshots: readonly VolumeSnapshot[]): readonly VolumeSnapshot[] =>
  snapshots.some(({ method }) => method === 'Command') ? snapshots.filter((one) => !one.replacesDump) : snapshots;
