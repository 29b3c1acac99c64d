/** The confidence interval of a ratio that was measured several times. */
export interface Interval {
  readonly ratio: number;
  /** The lower bound of the 95 % interval; `high` is the upper bound. */
  readonly low: number;
  readonly high: number;
}

/** Student's t quantiles for 95 %, by degrees of freedom from 1. Later values barely change. */
const quantiles = [
  12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262, 2.228, 2.201, 2.179, 2.16, 2.145, 2.131, 2.12, 2.11,
  2.101, 2.093, 2.086, 2.08, 2.074, 2.069, 2.064, 2.06, 2.056, 2.052, 2.048, 2.045, 2.042,
];

/** Takes one ratio per round, at least two. It averages their logarithms, so that 2 and 0.5 cancel out. */
export function intervalOf(ratios: readonly number[]): Interval {
  const logs = ratios.map(Math.log);
  const mean = logs.reduce((sum, log) => sum + log, 0) / logs.length;
  const variance = logs.reduce((sum, log) => sum + (log - mean) ** 2, 0) / (logs.length - 1);
  const reach = (quantiles[logs.length - 2] ?? 2) * Math.sqrt(variance / logs.length);
  return { ratio: Math.exp(mean), low: Math.exp(mean - reach), high: Math.exp(mean + reach) };
}

/** A wider interval is inconclusive. */
const widthMax = 0.05;

export const isNarrow = ({ low, high }: Interval): boolean => high - low <= widthMax;

/** `limit` is the highest allowed ratio. It counts as exceeded only if the whole interval is above it. */
export function verdictOf(interval: Interval, limit: number): 'no result' | 'broken' | 'held' {
  if (!isNarrow(interval)) return 'no result';
  return interval.low > limit ? 'broken' : 'held';
}
