/** Numbers as Go's `strconv` parses them. `Number` also takes white space and `0b1`, and rounds large integers. */
import { quoted } from './quote.js';

const INTEGER = /^[+-]?\d+$/;
const UINT64_DIGITS = 20;

/** Undefined if it has too many digits for 64 bits; converting a long string would take quadratic time. */
function magnitudeOf(text: string): bigint | undefined {
  const digits = text.replace(/^[+-]?0*/, '');
  return digits.length > UINT64_DIGITS ? undefined : BigInt(digits);
}

/** `strconv.ParseInt(text, 10, bits)`; undefined for an error. */
export function parseInteger(text: string, bits: 32 | 64 = 64): bigint | undefined {
  const magnitude = INTEGER.test(text) ? magnitudeOf(text) : undefined;
  if (magnitude === undefined) return undefined;
  const value = text.startsWith('-') ? -magnitude : magnitude;
  return BigInt.asIntN(bits, value) === value ? value : undefined;
}

/** `strconv.ParseUint(text, 10, 64)`; undefined for an error. */
export function parseUnsigned(text: string): bigint | undefined {
  const value = /^\d+$/.test(text) ? magnitudeOf(text) : undefined;
  return value !== undefined && value >> 64n === 0n ? value : undefined;
}

/** Go's error for a string that `parseInteger` refuses. Go reports an overflow as soon as it has read enough digits. */
export function integerError(goFunction: 'Atoi' | 'ParseInt', text: string): string {
  const digits = /^[+-]?(\d+)/.exec(text)?.[1];
  const overflows = INTEGER.test(text) || (digits !== undefined && parseUnsigned(digits) === undefined);
  return `strconv.${goFunction}: parsing ${quoted(text)}: ${overflows ? 'value out of range' : 'invalid syntax'}`;
}

const DECIMAL = /^(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;
const HEXADECIMAL = /^0x(?=\.?[\da-f])([\da-f]*)(?:\.([\da-f]*))?p([+-]?\d+)$/i;
const BAD_DECIMAL_UNDERSCORE = /(?<!\d)_|_(?!\d)/;
const BAD_HEXADECIMAL_UNDERSCORE = /(?<![\da-fx])_|_(?![\da-f])/i;

/** `strconv.ParseFloat(text, 64)`; undefined for an error, which includes overflow. */
export function parseDouble(text: string): number | undefined {
  if (/^nan$/i.test(text)) return Number.NaN;
  const sign = text.startsWith('-') ? -1 : 1;
  const unsigned = text.replace(/^[+-]/, '');
  if (/^inf(?:inity)?$/i.test(unsigned)) return sign * Number.POSITIVE_INFINITY;
  if ((/^0x/i.test(unsigned) ? BAD_HEXADECIMAL_UNDERSCORE : BAD_DECIMAL_UNDERSCORE).test(unsigned)) return undefined;
  const plain = unsigned.replaceAll('_', '');
  const value = DECIMAL.test(plain) ? Number(plain) : parseHexadecimal(plain);
  return Number.isFinite(value) ? sign * value : undefined;
}

/** NaN for bad syntax. */
function parseHexadecimal(text: string): number {
  const [, whole, fraction = '', power] = HEXADECIMAL.exec(text) ?? [];
  if (whole === undefined) return Number.NaN;
  const mantissa = BigInt(`0x${whole}${fraction}`);
  if (mantissa === 0n) return 0;
  const exponent = Number(power) - 4 * fraction.length;
  const bits = mantissa.toString(2).length;
  // A double keeps 53 bits, and none below 2^-1074. Rounding happens once, to the nearest even.
  const dropped = Math.max(0, bits - 53, -1074 - exponent);
  if (dropped > bits) return 0;
  const kept = mantissa >> BigInt(dropped);
  const twiceRest = (mantissa - (kept << BigInt(dropped))) * 2n;
  const unit = 1n << BigInt(dropped);
  const roundsUp = twiceRest > unit || (twiceRest === unit && kept % 2n === 1n);
  return Number(roundsUp ? kept + 1n : kept) * 2 ** (exponent + dropped);
}
