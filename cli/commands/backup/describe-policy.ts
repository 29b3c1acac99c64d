/** The head of `troupe backup list`. */
import { describeRetention } from '../../../schemas/backups/held-retention.js';
import { followUpLine } from '../../../server/process/command-line.js';
import { columnsOf } from '../../../server/process/table.js';
import type { Backups } from '../../../features/backups/client/cluster/read-backups.js';

export function describePolicy(policy: Backups['policy']): string[] {
  if (policy === undefined) return [];
  if (policy === null) return [`Backups are not enabled: see \`${followUpLine('backup', ['enable', '--help'])}\`.`, ''];
  const { spec, status: { lastSuccessTime = 'never', failure, takenOver } = {} } = policy;
  const schedule = spec.suspend
    ? `suspended until \`${followUpLine('backup', ['resume'])}\``
    : `${spec.schedule} (${spec.timeZone ?? 'UTC'})`;
  const rows = [
    ['Target:', spec.target],
    ['Schedule:', takenOver ? `stopped, because ${takenOver.message}` : schedule],
    ['Retention:', describeRetention(policy)],
    ['Last complete:', lastSuccessTime],
  ];
  if (failure) rows.push(['Failed:', `${failure.time}: ${failure.message}`]);
  return [...columnsOf(rows), ''];
}
