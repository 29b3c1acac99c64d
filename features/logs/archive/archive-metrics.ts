/** The log archive's series. */
import { counter, type Family, gauge, point } from '../../../runtime/metrics/prometheus-text.js';
import type { GapReason } from '../../../schemas/logs/log-run.js';
import type { ArchiveStats } from './log-archive.js';

/** All are served from the start, because `increase` misses the first value of a new series. */
const REASONS: readonly GapReason[] = ['rotated', 'budget', 'retention', 'disk-pressure', 'purged', 'damaged'];

export function archiveFamilies(stats: ArchiveStats): readonly Family[] {
  const byReason = (counts: ArchiveStats['gaps']) => REASONS.map((reason) => point(counts[reason] ?? 0, { reason }));
  return [
    gauge('troupe_log_archive_bytes', 'Disk space that the log archive takes.', [point(stats.diskBytes)]),
    gauge('troupe_log_archive_budget_bytes', 'Disk space that the log archive may take.', [point(stats.budgetBytes)]),
    gauge('troupe_log_archive_runs', 'Container runs and other logs in the archive.', [point(stats.runs)]),
    counter('troupe_log_archived_lines_total', 'Lines added to the log archive.', [point(stats.archivedLines)]),
    counter('troupe_log_archived_bytes_total', 'Bytes added to the log archive, before compression.', [
      point(stats.archivedBytes),
    ]),
    counter(
      'troupe_log_lost_lines_total',
      'Lines that the log archive has lost, where their number is known.',
      byReason(stats.droppedLines),
    ),
    counter('troupe_log_gaps_total', 'Times that the log archive has lost lines.', byReason(stats.gaps)),
  ];
}
