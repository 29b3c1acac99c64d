/** Go's durations, such as `1h30m` and `-1.5s`. */
import { parseUnsigned } from './numbers.js';
import { quoteTimeText } from './time.js';

const SECOND = 1_000_000_000n;
const LIMIT = 1n << 63n;

const UNIT_NANOS: ReadonlyMap<string, bigint> = new Map([
  ['ns', 1n],
  ['us', 1_000n],
  ['\u00b5s', 1_000n],
  ['\u03bcs', 1_000n],
  ['ms', 1_000_000n],
  ['s', SECOND],
  ['m', 60n * SECOND],
  ['h', 3_600n * SECOND],
]);

/** Go scales a fraction in floating point, and ignores the digits that do not fit into 63 bits. */
function fractionNanos(digits: string, unit: bigint): bigint {
  let [value, scale] = [0n, 1];
  for (const digit of digits) {
    const next = value * 10n + BigInt(digit);
    if (next > LIMIT) break;
    [value, scale] = [next, scale * 10];
  }
  return BigInt(Math.trunc(Number(value) * (Number(unit) / scale)));
}

/** Parses a Go duration into milliseconds. Undefined if the text is invalid or the duration is negative. */
export function parseDurationMs(text: string): number | undefined {
  const nanos = parseDurationNanos(text);
  return typeof nanos === 'bigint' && nanos >= 0n ? Number(nanos) / 1e6 : undefined;
}

/** `time.ParseDuration`: nanoseconds, or Go's error message. */
export function parseDurationNanos(text: string): bigint | string {
  const error = (what: string) => `time: ${what} duration ${quoteTimeText(text)}`;
  const rest = text.replace(/^[+-]/, '');
  if (rest === '0') return 0n;
  const part = /(\d*)(?:\.(\d*))?([^\d.]*)/y;
  let nanos = 0n;
  do {
    const [, whole = '', fraction = '', name = ''] = part.exec(rest)!;
    const count = parseUnsigned(whole || '0');
    if ((whole === '' && fraction === '') || count === undefined || count > LIMIT) return error('invalid');
    const unit = UNIT_NANOS.get(name);
    if (unit === undefined) return error(name === '' ? 'missing unit in' : `unknown unit ${quoteTimeText(name)} in`);
    nanos += count * unit + fractionNanos(fraction, unit);
    if (nanos > LIMIT) return error('invalid');
  } while (part.lastIndex < rest.length);
  if (text.startsWith('-')) return -nanos;
  return nanos === LIMIT ? error('invalid') : nanos;
}
