/** The formats `date`, `date-time` and `duration` of Kubernetes' schemas. */
import { parseDurationNanos } from '../go/duration.js';
import { parseInteger } from '../go/numbers.js';
import { REGEXP_SPACE } from '../go/strings.js';
import { type Instant, parseInstant, RFC3339_MICRO } from '../go/time.js';

function orUndefined(instant: Instant | string): Instant | undefined {
  return typeof instant === 'string' ? undefined : instant;
}

/** Parses a date such as `2006-01-02` as midnight UTC. Returns undefined for any other form. */
export const parseDate = (text: string): Instant | undefined => orUndefined(parseInstant(`${text}T00:00:00Z`));

export const isDate = (text: string): boolean => parseDate(text) !== undefined;

/** Kubernetes validates the time of day separately from the date, and also accepts a lower-case `t` and `z`. */
export function isDateTime(text: string): boolean {
  const [date = '', time = ''] = text.toLowerCase().split('t', 2);
  return /^(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:[^\n]\d+)?(?:z|[+-]\d\d:\d\d)$/u.test(time) && isDate(date);
}

/**
 * Parses the value that CEL sees. Kubernetes uses different rules here than for validation. The default zone is UTC.
 */
export function parseDateTime(text: string): Instant | undefined {
  if (text === '') return { seconds: 0, nanos: 0, offsetSeconds: 0 };
  return (
    orUndefined(parseInstant(text)) ??
    orUndefined(parseInstant(text, RFC3339_MICRO)) ??
    orUndefined(parseInstant(`${text}Z`))
  );
}

/** Units are case-insensitive, and long names match by prefix. */
const UNITS: readonly (readonly [name: RegExp, nanos: bigint])[] = [
  [/^(?:ns$|nano)/i, 1n],
  [/^(?:us$|µs$|micro)/i, 1_000n],
  [/^(?:ms$|milli)/i, 1_000_000n],
  [/^(?:s$|sec)/i, 1_000_000_000n],
  [/^(?:m$|min)/i, 60_000_000_000n],
  [/^(?:hr?$|hour)/i, 3_600_000_000_000n],
  [/^(?:d$|day)/i, 86_400_000_000_000n],
  [/^(?:wk?$|week)/i, 604_800_000_000_000n],
];
const AMOUNT = new RegExp(`(?<!\\d)(\\d+)[${REGEXP_SPACE}]*([A-Za-zµ]+)`, 'g');

/** Returns the nanoseconds of a Go duration, or else the sum of all amounts such as `2 weeks` found in the text. */
export function parseSchemaDuration(text: string): bigint | undefined {
  const plain = parseDurationNanos(text);
  if (typeof plain === 'bigint') return plain;
  let sum: bigint | undefined;
  for (const [, digits = '', name = ''] of text.matchAll(AMOUNT)) {
    const count = parseInteger(digits);
    if (count === undefined) return undefined;
    const unit = UNITS.find(([pattern]) => pattern.test(name))?.[1];
    if (unit !== undefined) sum = BigInt.asIntN(64, (sum ?? 0n) + count * unit);
  }
  return sum;
}
