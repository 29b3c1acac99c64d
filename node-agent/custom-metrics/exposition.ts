/** Reads one metric from Prometheus' text format. The text comes from a pod, so it may be anything. Pure. */
import type { LabelPredicate } from '../../schemas/meta/label-selector.js';

export interface MetricSeries {
  readonly isCounter: boolean;
  /** Values by the text of their labels. */
  readonly values: ReadonlyMap<string, number>;
}

/** Bounds what is remembered per pod between two samples of a counter. */
const SERIES_MAX = 5_000;
const LINE_LENGTH_MAX = 16_384;
const RATE_SUFFIX = /_per_second$/;
const COUNTER_SUFFIX = /_(total|count|sum|bucket)$/;

/**
 * Finds the series for the name in an autoscaler. As with prometheus-adapter, `requests` and `requests_per_second` also
 * name the counter `requests_total`. Throws an Error that says what is missing.
 */
export function readMetric(text: string, metric: string, matches: LabelPredicate): MetricSeries {
  const name = metric.replaceAll('-', '_');
  const base = name.replace(RATE_SUFFIX, '');
  const lines = text.split('\n').filter((line) => line.length <= LINE_LENGTH_MAX && line.includes(base));
  for (const candidate of new Set([name, `${base}_total`, base])) {
    const samples = lines.flatMap((line) => parseSample(line.trim(), candidate) ?? []);
    const declared = lines
      .map((line) => line.trim().split(/\s+/))
      .find(([, word, family]) => word === 'TYPE' && family === candidate)?.[3];
    const isCounter = declared === 'counter' || (declared !== 'gauge' && COUNTER_SUFFIX.test(candidate));
    if (samples.length === 0 || (candidate !== name && !isCounter)) continue;
    const selected = samples.filter(({ labels }) => matches(labels));
    if (selected.length === 0) throw new Error(`no series of ${candidate} matches the metric's selector`);
    if (selected.length > SERIES_MAX)
      throw new Error(`${candidate} has more than ${SERIES_MAX} series; add a selector`);
    if (selected.some(({ value }) => !Number.isFinite(value))) throw new Error(`${candidate} is not a finite number`);
    // Copies each key, which would otherwise keep the whole page in memory.
    return { isCounter, values: new Map(selected.map(({ labels, value }) => [JSON.stringify(labels), value])) };
  }
  throw new Error(`the pod serves no metric ${name}`);
}

function parseSample(line: string, name: string): { labels: Record<string, string>; value: number } | undefined {
  if (!line.startsWith(name) || !/[\s{]/.test(line.charAt(name.length))) return undefined;
  const labels: Record<string, string> = Object.create(null);
  let rest = line.slice(name.length).trimStart();
  if (rest.startsWith('{')) {
    const pair = /\s*(\w+)\s*=\s*"((?:[^"\\]|\\.)*)"\s*,?/y;
    let at = (pair.lastIndex = 1);
    for (let found = pair.exec(rest); found; found = pair.exec(rest)) {
      labels[found[1]!] = found[2]!.replaceAll(/\\(.)/g, (_, sign: string) => (sign === 'n' ? '\n' : sign));
      at = pair.lastIndex;
    }
    rest = rest.slice(at).trimStart();
    if (!rest.startsWith('}')) return undefined;
    rest = rest.slice(1).trimStart();
  }
  const [value = ''] = rest.split(/\s/, 1);
  return { labels, value: value === '' ? Number.NaN : Number(value) };
}
