/** The Prometheus text exposition format (0.0.4). Pure. */
export type Labels = Readonly<Record<string, string>>;

/** `labels` is the output of `labelText`. */
export interface Point {
  readonly labels: string;
  readonly value: number;
}

export interface Family {
  readonly name: string;
  readonly help: string;
  readonly type: 'counter' | 'gauge' | 'untyped';
  readonly points: readonly Point[];
  /** When the values were measured. If absent, Prometheus uses the time of the scrape. */
  readonly timeMs?: number | undefined;
}

const escapeLabel = (text: string) => text.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n');

/** Formats labels as `a="1",b="2"`. */
export const labelText = (labels: Labels): string =>
  Object.entries(labels)
    .map(([name, value]) => `${name}="${escapeLabel(value)}"`)
    .join(',');

/** Returns an empty string for a family without points. */
export function familyText({ name, help, type, points, timeMs }: Family): string {
  if (points.length === 0) return '';
  const time = timeMs === undefined ? '' : ` ${timeMs}`;
  const lines = points.map(({ labels, value }) => `${name}${labels && `{${labels}}`} ${value}${time}\n`);
  return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${lines.join('')}`;
}

export const metricsText = (families: readonly Family[]): string => families.map(familyText).join('');

export const point = (value: number, labels: Labels = {}): Point => ({ labels: labelText(labels), value });

export const gauge = (name: string, help: string, points: readonly Point[]): Family => ({
  name,
  help,
  type: 'gauge',
  points,
});

export const counter = (name: string, help: string, points: readonly Point[]): Family => ({
  name,
  help,
  type: 'counter',
  points,
});
