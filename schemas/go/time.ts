/**
 * RFC 3339 timestamps as Go's `time.Parse` reads them. `Date.parse` differs: it accepts February 30 and 24:00, but not
 * a decimal comma.
 */

export const RFC3339 = '2006-01-02T15:04:05Z07:00';
export const RFC3339_MICRO = '2006-01-02T15:04:05.000000Z07:00';
type Layout = typeof RFC3339 | typeof RFC3339_MICRO;

export interface Instant {
  /** Since the epoch. */
  readonly seconds: number;
  readonly nanos: number;
  /** UTC offset of the zone in which the time was written. */
  readonly offsetSeconds: number;
}

/** An element of a layout, what it matches, and the range of its value with the name that Go's errors give it. */
type Element = readonly [layout: string, pattern: RegExp, range?: readonly [name: string, min: number, max: number]];

const DATE_AND_TIME: readonly Element[] = [
  ['2006', /\d{4}/y],
  ['-', /-/y],
  ['01', /\d\d/y, ['month', 1, 12]],
  ['-', /-/y],
  ['02', /\d\d/y],
  ['T', /T/y],
  ['15', /\d\d?/y, ['hour', 0, 23]],
  [':', /:/y],
  ['04', /\d\d/y, ['minute', 0, 59]],
  [':', /:/y],
  ['05', /\d\d/y, ['second', 0, 59]],
];
const ZONE: Element = ['Z07:00', /Z|[+-]\d\d:\d\d/y];
const ELEMENTS: Readonly<Record<Layout, readonly Element[]>> = {
  [RFC3339]: [...DATE_AND_TIME, ['', /(?:[.,]\d+)?/y], ZONE],
  [RFC3339_MICRO]: [...DATE_AND_TIME, ['.000000', /[.,][\d+-]\d{5}/y], ZONE],
};

/** Quotes as the errors of Go's `time` package do, which escape every byte outside ASCII. */
export function quoteTimeText(text: string): string {
  const escaped = (character: string) => Buffer.from(character).toString('hex').replace(/../g, '\\x$&');
  return `"${text.replace(/["\\]/g, '\\$&').replace(/[^ -\x7f]/gu, escaped)}"`;
}

/** The text of each element, or the end of Go's error message. */
function splitElements(text: string, layout: Layout): string[] | string {
  const parts: string[] = [];
  let at = 0;
  for (const [element, pattern, range] of ELEMENTS[layout]) {
    if (pattern === ZONE[1]) {
      const [, hours, minutes] = /^[^Z](\d\d):(\d\d|..)/s.exec(text.slice(at, at + 6)) ?? [];
      if (Number(minutes) > 60) return ': time zone offset minute out of range';
      if (Number(hours) > 24) return ': time zone offset hour out of range';
    }
    pattern.lastIndex = at;
    const part = pattern.exec(text)?.[0];
    if (part === undefined) return ` as "${layout}": cannot parse ${quoteTimeText(text.slice(at))} as "${element}"`;
    if (range && (Number(part) < range[1] || Number(part) > range[2])) return `: ${range[0]} out of range`;
    if (/^[.,]-0*[1-9]/.test(part)) return ': fractional second out of range';
    parts.push(part);
    at += part.length;
  }
  return at < text.length ? `: extra text: ${quoteTimeText(text.slice(at))}` : parts;
}

/** `time.Parse`: the time, or Go's error message. */
export function parseInstant(text: string, layout: Layout = RFC3339): Instant | string {
  const parts = splitElements(text, layout);
  if (typeof parts === 'string') return `parsing time ${quoteTimeText(text)}${parts}`;
  const [year, , month, , day, , hour, , minute, , second, fraction = '', zone = ''] = parts;
  const date = new Date(0);
  date.setUTCFullYear(Number(year), Number(month) - 1, Number(day)); // Date.UTC maps the years 0 to 99 to 1900 and up.
  if (date.getUTCDate() !== Number(day)) return `parsing time ${quoteTimeText(text)}: day out of range`;
  const offset = Number(zone.slice(1, 3)) * 3600 + Number(zone.slice(4)) * 60;
  const offsetSeconds = zone.startsWith('-') ? 0 - offset : offset;
  const seconds = date.getTime() / 1000 + Number(hour) * 3600 + Number(minute) * 60 + Number(second) - offsetSeconds;
  return { seconds, nanos: Math.abs(Number(fraction.slice(1, 10).padEnd(9, '0'))), offsetSeconds };
}

/** Returns milliseconds since the epoch, or undefined if Go rejects the text. */
export function parseRfc3339(text: string): number | undefined {
  const instant = parseInstant(text);
  return typeof instant === 'string' ? undefined : instant.seconds * 1000 + Math.floor(instant.nanos / 1_000_000);
}
