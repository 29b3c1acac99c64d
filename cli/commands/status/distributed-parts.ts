/** Formats the parts of a distributed cluster on this machine. Pure. */
import type { DistributedStatus } from '../../../fleet/distributed/status-file.js';
import type { PartReport } from '../../../schemas/messages/supervisor.js';
import { durationText } from '../../../server/process/durations.js';
import { columnsOf } from '../../../server/process/table.js';

export type DistributedParts = Pick<DistributedStatus, 'parts' | 'faults' | 'unavailablePorts'>;

export function describeParts({ parts, faults, unavailablePorts = [] }: DistributedParts, nowMs: number): string[] {
  const faultsOf = ({ name, site }: PartReport): string =>
    faults
      .filter((fault) => fault.name === (fault.kind === 'site' ? site : name))
      .map(({ action, kind, endsAt }) => {
        const seconds = Math.max(0, Math.ceil((Date.parse(endsAt) - nowMs) / 1_000));
        return `${action} ${kind} (${durationText(seconds * 1_000)} left)`;
      })
      .join(', ');
  const rows = parts.map((part) => [
    part.name,
    part.state,
    String(part.restarts),
    part.site ?? '-',
    faultsOf(part) || '-',
  ]);
  const errors = parts.flatMap(({ name, error }) => (error ? `${name} fails to start: ${error}` : []));
  const ports = unavailablePorts.map(
    (port) => `Port ${port} on localhost is not forwarded to this cluster: it is in use, or needs root.`,
  );
  return [...columnsOf([['PART', 'STATE', 'RESTARTS', 'SITE', 'FAULT'], ...rows]), ...errors, ...ports];
}
