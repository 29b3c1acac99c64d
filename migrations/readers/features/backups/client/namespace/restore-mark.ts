/** The annotation of a partly restored namespace is `NAMESPACE TIME ID`. Release 0.2.0 wrote no ID. Pure. */
import type { SnapshotChoice } from '../../../../../../features/backups/client/target/cluster-snapshot.js';

/** The backup with which the restore continues. */
export function readRestoreMark(mark: string): SnapshotChoice {
  const [, time, id] = mark.split(' ');
  return { at: time, snapshot: id };
}
