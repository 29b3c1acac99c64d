/** The figures that a benchmark reports, and their formatting. */
export interface Figure {
  readonly name: string;
  /** Includes the unit. */
  readonly value: string;
  /** The baseline, including the unit. */
  readonly limit?: string;
  readonly ratio?: number;
  readonly p50?: string;
  readonly p99?: string;
  readonly note?: string;
}

export type Benchmark = (say: (text: string) => void) => Promise<readonly Figure[]>;

/** `limit` is the heading of the baseline column. */
export function tableOf(figures: readonly Figure[], limit = 'baseline'): string {
  const rows = figures.map(({ name, value, limit: held, ratio, p50, p99, note }) =>
    [name, value, held, ratio?.toFixed(2), p50, p99, note].map((cell) => cell ?? ''),
  );
  const columns = ['figure', 'measured', limit, 'ratio', 'p50', 'p99', 'note'];
  const all = [columns, ...rows];
  const widths = columns.map((_, i) => Math.max(...all.map((row) => row[i]!.length)));
  const lines = all.map((row) =>
    row
      .map((cell, i) => cell.padEnd(widths[i]!))
      .join('  ')
      .trimEnd(),
  );
  return [lines[0], '-'.repeat(lines[0]!.length), ...lines.slice(1)].join('\n');
}

export const perSecond = (value: number, what = '') =>
  `${Math.round(value).toLocaleString('en-US')} ${what}/s`.replace(' /', '/');
export const ms = (value: number) => `${value < 10 ? value.toFixed(1) : Math.round(value)} ms`;
