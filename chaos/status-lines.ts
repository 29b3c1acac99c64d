/** Formats the output of `troupe chaos status`: a table for each kind of target that has something to show. Pure. */
import type { FaultStatus } from '../schemas/chaos/faults-api.js';
import type { ProcessReport } from '../schemas/messages/chaos.js';
import type { SupervisorReport } from '../schemas/messages/supervisor.js';
import { durationText } from '../server/process/durations.js';
import { columnsOf } from '../server/process/table.js';
import { actionText } from './actions.js';
import type { ListedFault } from './listed-pod-faults.js';

export function statusLines(cluster: FaultStatus | undefined, inPods: readonly ListedFault[], nowMs: number): string[] {
  const tables = [
    table(['ROLE', 'NAME', 'PID', 'FAULTS'], processRows(cluster?.processes ?? [])),
    table(['TARGET', 'FAULT', 'LEFT'], outageRows(cluster?.supervisor)),
    table(['NAMESPACE', 'POD', 'FAULT', 'LEFT'], podRows(inPods, nowMs)),
  ].filter((lines) => lines.length > 0);
  return tables.length === 0 ? ['No active faults found.'] : tables.flatMap((lines) => ['', ...lines]).slice(1);
}

const table = (header: string[], rows: string[][]): readonly string[] =>
  rows.length === 0 ? [] : columnsOf([header, ...rows]);

const leftText = (ms: number): string => durationText(Math.ceil(ms / 1_000) * 1_000);

function processRows(processes: readonly ProcessReport[]): string[][] {
  const sorted = processes.toSorted((a, b) => (`${a.role} ${a.name}` < `${b.role} ${b.name}` ? -1 : 1));
  return sorted.map(({ role, name, pid, faults }) => {
    const texts = faults.map(
      ({ struck, leftMs, ...fault }) =>
        `${actionText({ kind: 'bus', fault })} (${leftText(leftMs)} left, ${struck} messages affected)`,
    );
    return [role, name, String(pid), texts.join('; ') || '<none>'];
  });
}

function outageRows(supervisor: SupervisorReport | undefined): string[][] {
  return (supervisor?.faults ?? []).map(({ kind, name, action, leftMs }) => [
    `${kind}/${name}`,
    action,
    leftText(leftMs),
  ]);
}

function podRows(faults: readonly ListedFault[], nowMs: number): string[][] {
  return faults.map(({ pod: { metadata }, description, endsAtMs }) => [
    metadata.namespace ?? '',
    metadata.name,
    description,
    leftText(endsAtMs - nowMs),
  ]);
}
