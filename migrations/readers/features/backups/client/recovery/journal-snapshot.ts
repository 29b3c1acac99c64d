/** The recovery journal of release 0.2.0 names its snapshot only by the time. Pure. */
import type { RecoveryJournal } from '../../../../../../features/backups/client/recovery/recovery-journal.js';
import type { ObjectsSnapshot } from '../../../../../../schemas/backups/backup-policy.js';

/** Whether the journal is that of a restore from this snapshot. */
export const isJournalOf = ({ tag, time }: RecoveryJournal, snapshot: ObjectsSnapshot): boolean =>
  time === snapshot.time && (tag ?? snapshot.tag) === snapshot.tag;
