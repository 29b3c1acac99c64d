/** Turns usage history into the series of a chart. */
import type { UsageHistory, UsageHistoryList, UsageInterval } from '../../../schemas/monitoring/usage-history.js';
import { formatBytes, shortNumber } from '../../../schemas/text/format-bytes.js';

export type Values = (number | null)[];

export interface ChartData {
  /** Unix time in seconds. */
  readonly times: number[];
  readonly series: readonly { readonly label: string; readonly values: Values }[];
}

export interface Metric {
  readonly title: string;
  readonly valueOf: (point: UsageInterval) => number | undefined;
  readonly format: (value: number) => string;
  /** Whether ticks are at powers of two. */
  readonly isBinary: boolean;
}

/** The theme has this many colors. */
const SERIES_MAX = 6;

const formatCores = (cores: number): string =>
  cores > 0 && cores < 1 ? `${shortNumber(cores * 1_000)}m` : shortNumber(cores);

const trafficOf = ({ receivedBytes, sentBytes = 0, seconds }: UsageInterval): number | undefined =>
  receivedBytes === undefined || seconds === 0 ? undefined : (receivedBytes + sentBytes) / seconds;

export const METRICS: readonly Metric[] = [
  { title: 'CPU', valueOf: ({ cpuCores }) => cpuCores, format: formatCores, isBinary: false },
  // The peak, because a mean hides the spike that gets a container killed.
  { title: 'Peak memory', valueOf: ({ memoryBytesMax }) => memoryBytesMax, format: formatBytes, isBinary: true },
  { title: 'Network, in and out', valueOf: trafficOf, format: (bytes) => `${formatBytes(bytes)}/s`, isBinary: true },
];

export const present = (values: readonly (number | null | undefined)[]): number[] =>
  values.filter((value) => typeof value === 'number');
export const meanOf = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;
export const maxOf = (values: readonly number[]): number => values.reduce((most, value) => Math.max(most, value), 0);

/** One series per pod or, if there are too many, their mean and their maximum. Times without a sample are null. */
export function chartDataOf({ since, until, stepSeconds, items }: UsageHistoryList, metric: Metric): ChartData {
  const stepOf = (time: string): number => Math.ceil(Date.parse(time) / 1_000 / stepSeconds);
  const first = stepOf(since);
  const times = Array.from({ length: stepOf(until) - first + 1 }, (_, at) => (first + at) * stepSeconds);
  const valuesOf = (own: readonly UsageHistory[]): Values => {
    const byStep = new Map(
      own.flatMap(({ points }) => points).map((point) => [stepOf(point.time), metric.valueOf(point)]),
    );
    return times.map((_, at) => byStep.get(first + at) ?? null);
  };
  const series = [...Map.groupBy(items, ({ pod, node }) => pod ?? node)]
    .map(([label, own]) => ({ label, values: valuesOf(own) }))
    .filter(({ values }) => present(values).length > 0);
  if (series.length <= SERIES_MAX) return { times, series };
  const columns = times.map((_, at) => present(series.map(({ values }) => values[at])));
  const across = (combine: (values: readonly number[]) => number): Values =>
    columns.map((column) => (column.length > 0 ? combine(column) : null));
  return {
    times,
    series: [
      { label: 'Mean per pod', values: across(meanOf) },
      { label: 'Highest pod', values: across(maxOf) },
    ],
  };
}
