/** A volume's snapshot of release 0.2.0 does not have the UID of its claim. Pure. */
import type { ClaimIdentity } from '../../../../schemas/backups/claim-backup.js';
import type { VolumeSnapshot } from '../../../../schemas/backups/volume-backup.js';

/** False for a snapshot of an earlier claim with the same name. Without a UID, its time decides. */
export const isSnapshotOf = (claim: ClaimIdentity, { claimUid, time }: VolumeSnapshot): boolean =>
  claimUid === undefined ? time >= (claim.creationTimestamp ?? '') : claimUid === claim.uid;

/** False only if the snapshot is known to be of a claim with another UID. */
export const mayBeSnapshotOf = (uid: string | undefined, { claimUid }: VolumeSnapshot): boolean =>
  claimUid === undefined || claimUid === uid;
