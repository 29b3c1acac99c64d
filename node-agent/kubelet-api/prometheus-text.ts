/** Prometheus' text form (0.0.4). Pure. */
export type Labels = Readonly<Record<string, string>>;

/** `labels`: as `labelText` writes them. */
export interface Point {
  readonly labels: string;
  readonly value: number;
}

export interface Family {
  readonly name: string;
  readonly help: string;
  readonly type: 'counter' | 'gauge';
  readonly points: readonly Point[];
  /** When the values were measured; the time of the scrape where absent. */
  readonly timeMs?: number | undefined;
}

const escaped = (text: string) => text.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n');

/** `a="1",b="2"`. */
export const labelText = (labels: Labels): string =>
  Object.entries(labels)
    .map(([name, value]) => `${name}="${escaped(value)}"`)
    .join(',');

/** Empty for a family without a value. */
export function familyText({ name, help, type, points, timeMs }: Family): string {
  if (points.length === 0) return '';
  const time = timeMs === undefined ? '' : ` ${timeMs}`;
  const lines = points.map(({ labels, value }) => `${name}${labels && `{${labels}}`} ${value}${time}\n`);
  return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${lines.join('')}`;
}

export const metricsText = (families: readonly Family[]): string => families.map(familyText).join('');
