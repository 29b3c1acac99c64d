/** Formats usage history as a table with small charts. Pure. */
import { formatBytes } from '../../../schemas/text/format-bytes.js';
import { humanDuration } from '../../../schemas/meta/human-duration.js';
import { parseTime } from '../../../schemas/meta/time.js';
import type {
  Restart,
  UsageHistoryList,
  UsageInterval,
  UsageSeries,
} from '../../../schemas/monitoring/usage-history.js';
import { columnsOf } from '../../../server/process/table.js';

export interface TopView {
  readonly allNamespaces?: boolean;
  readonly containers?: boolean;
  readonly sortBy?: 'cpu' | 'memory' | 'restarts';
}

interface Row extends UsageSeries {
  readonly names: readonly string[];
  readonly restarts: readonly Restart[];
}

export const CHART_WIDTH = 12;
const BARS = '▁▂▃▄▅▆▇█';
/** An idle process would otherwise fill the chart with its noise. */
const CPU_SCALE_MIN = 0.01;

const cores = (value: number): string => `${Math.round(value * 1_000)}m`;

const bytes = (value: number | undefined): string => (value === undefined ? '-' : formatBytes(value));

const countOf = (restarts: readonly Restart[]): number => restarts.reduce((sum, { count }) => sum + count, 0);

const SORT_KEYS: Record<NonNullable<TopView['sortBy']>, (row: Row) => number> = {
  cpu: ({ total }) => total?.cpuCores ?? 0,
  memory: ({ total }) => total?.memoryBytesMax ?? 0,
  restarts: ({ restarts }) => countOf(restarts),
};

export function topLines(list: UsageHistoryList, view: TopView, isNodes: boolean): string[] {
  const rows = rowsOf(list, view);
  if (rows.length === 0) return [];
  const { sortBy, containers, allNamespaces } = view;
  if (sortBy) rows.sort((a, b) => SORT_KEYS[sortBy](b) - SORT_KEYS[sortBy](a));
  const column = (title: string, cell: (row: Row) => string) => ({ title, cell });
  const measured = (title: string, cell: (total: UsageInterval) => string) =>
    column(title, ({ total }) => (total ? cell(total) : '-'));
  const titles = isNodes
    ? ['NODE']
    : [...(allNamespaces ? ['NAMESPACE'] : []), 'POD', ...(containers ? ['CONTAINER'] : [])];
  const columns = [
    ...titles.map((title, index) => column(title, ({ names }) => names[index]!)),
    measured('CPU AVG/MAX', (total) => `${cores(total.cpuCores)}/${cores(total.cpuCoresMax)}`),
    column('', ({ points }) => chartOf(list, points, ({ cpuCores }) => cpuCores, CPU_SCALE_MIN)),
    measured('MEMORY AVG/MAX', (total) => `${bytes(total.memoryBytes)}/${bytes(total.memoryBytesMax)}`),
    column('', ({ points }) => chartOf(list, points, ({ memoryBytesMax }) => memoryBytesMax, 1)),
    ...(containers
      ? []
      : [measured('NET IN/OUT', (total) => `${bytes(total.receivedBytes)}/${bytes(total.sentBytes)}`)]),
    ...(isNodes
      ? []
      : [
          measured('THROTTLED', ({ throttledFraction: part }) =>
            part === undefined ? '-' : `${Math.round(part * 100)}%`,
          ),
        ]),
    ...(isNodes
      ? []
      : [
          column(
            'RESTARTS',
            ({ restarts }) => `${countOf(restarts)}${restarts.some(({ oomKilled }) => oomKilled) ? ' (OOM)' : ''}`,
          ),
        ]),
    column('LAST SEEN', (row) => lastSeenOf(row, parseTime(list.until))),
  ];
  return columnsOf([columns.map(({ title }) => title), ...rows.map((row) => columns.map(({ cell }) => cell(row)))]);
}

function rowsOf({ items }: UsageHistoryList, view: TopView): Row[] {
  return items.flatMap(({ node, namespace = '', pod, restarts = [], containers = [], total, points }): Row[] => {
    const names = [...(view.allNamespaces ? [namespace] : []), pod ?? node];
    if (!view.containers) return [{ names, restarts, total, points }];
    // A container that crashes at once has restarts, but no samples.
    return [...new Set([...containers.map(({ name }) => name), ...restarts.map(({ container }) => container)])].map(
      (name) => ({
        points: [],
        ...containers.find((container) => container.name === name),
        names: [...names, name],
        restarts: restarts.filter(({ container }) => container === name),
      }),
    );
  });
}

function lastSeenOf({ total, restarts }: Row, nowMs: number): string {
  const ageMs = nowMs - Math.max(...[total?.time, restarts.at(-1)?.time].map((time) => (time ? parseTime(time) : 0)));
  return ageMs <= 30_000 ? 'now' : `${humanDuration(ageMs)} ago`;
}

/** The last column is now. A dot is an interval without a sample. */
function chartOf(
  { since, until, stepSeconds }: UsageHistoryList,
  points: readonly UsageInterval[],
  valueOf: (point: UsageInterval) => number,
  scaleMin: number,
): string {
  const intervalOf = (time: string) => Math.ceil(parseTime(time) / 1_000 / stepSeconds);
  const values = new Map(points.map((point) => [intervalOf(point.time), valueOf(point)]));
  const scale = Math.max(scaleMin, ...values.values());
  const [first, last] = [intervalOf(since), intervalOf(until)];
  return Array.from({ length: last - first + 1 }, (_, index) => {
    const value = values.get(first + index);
    return value === undefined ? '·' : BARS[Math.min(BARS.length - 1, Math.floor((value / scale) * BARS.length))];
  }).join('');
}
