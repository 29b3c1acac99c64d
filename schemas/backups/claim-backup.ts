/** What `troupe backup list` and the dashboard report about a claim. Pure. */
import { isSnapshotOf } from '../../migrations/readers/schemas/backups/snapshot-claim.js';
import type { VolumeBackupStatus, VolumeSnapshot } from './volume-backup.js';

export interface ClaimIdentity {
  readonly uid: string;
  readonly creationTimestamp?: string;
}

export interface ClaimBackup {
  readonly state: NonNullable<VolumeBackupStatus['result']> | 'NoBackup' | 'Deleted';
  /** Why the state is not `BackedUp`. */
  readonly message?: string | undefined;
  /** Absent if the snapshots are of an earlier claim with the same name. */
  readonly last?: VolumeSnapshot | undefined;
  /** Those that can be restored, the oldest first. */
  readonly snapshots: readonly VolumeSnapshot[];
}

/** The ID of the current target, as far as the record shows it. */
export const knownTargetIdOf = (status: VolumeBackupStatus | undefined): string | undefined =>
  status?.currentTargetId ?? status?.snapshots?.at(-1)?.targetId;

/** `claim` is undefined for a deleted one. Only administrators can read the current target's ID in the policy. */
export function summarizeBackup(
  claim: ClaimIdentity | undefined,
  status: VolumeBackupStatus = {},
  targetId = knownTargetIdOf(status),
): ClaimBackup {
  const { result, message, claimUid, snapshots: all = [] } = status;
  const snapshots = all.filter((one) => one.targetId === targetId);
  const last = snapshots.at(-1);
  if (!claim) return { state: 'Deleted', message: 'the claim was deleted', last, snapshots };
  const none = (cause: string): ClaimBackup => ({ state: 'NoBackup', message: cause, snapshots });
  if (!result || claimUid !== claim.uid)
    return none(last ? 'the snapshots are of an earlier claim with this name' : 'no backup has included it yet');
  if (result === 'BackedUp')
    return last ? { state: result, last, snapshots } : none('its snapshots are in an earlier target');
  return { state: result, message, last: last && isSnapshotOf(claim, last) ? last : undefined, snapshots };
}
