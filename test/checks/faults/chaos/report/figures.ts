/** Formats distributions for the report. */
export function percentile(values: readonly number[], share: number): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.ceil(sorted.length * share) - 1)] ?? Number.NaN;
}

/** `12 times, p50 1.92 s, p99 2.61 s, max 2.70 s` */
export function distribution(valuesMs: readonly number[]): string {
  if (valuesMs.length === 0) return 'never';
  const seconds = (share: number) => `${(percentile(valuesMs, share) / 1_000).toFixed(2)} s`;
  return `${valuesMs.length} times, p50 ${seconds(0.5)}, p99 ${seconds(0.99)}, max ${seconds(1)}`;
}

export function counted(counts: ReadonlyMap<string, number>): string {
  const sorted = [...counts].sort(([, a], [, b]) => b - a);
  return sorted.map(([what, count]) => `${what} ${count.toLocaleString('en-US')}`).join(', ') || 'none';
}
