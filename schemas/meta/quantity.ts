/**
 * Resource quantities (`500m`, `1.5Gi`, `1e3`), exactly as k8s.io/apimachinery's resource.Quantity reads and prints
 * them.
 */

type Format = 'decimal' | 'binary' | 'exponent';

interface Quantity {
  readonly format: Format;
  readonly nanos: bigint;
  readonly milli: number;
  readonly value: number;
  readonly canonical: string;
}

const NANOS = 1_000_000_000n;
const PARSED_MAX = 4_096;
const TEXT_MAX = 256;
const SYNTAX = /^([+-]?)0*([1-9]\d*|)(?:\.(\d*))?((?:[eEinumkKMGTP]+[+-]?|[+-])\d*|)$/;
const EXPONENT = /^[eE][+-]?\d{1,9}$/;
const DECIMAL_EXPONENTS: Record<string, number> = { n: -9, u: -6, m: -3, '': 0, k: 3, M: 6, G: 9, T: 12, P: 15, E: 18 };
const DECIMAL_SUFFIXES = new Map(Object.entries(DECIMAL_EXPONENTS).map(([suffix, exponent]) => [exponent, suffix]));
const BINARY_SUFFIXES = ['', 'Ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei'];
const EXPONENT_MAX = 30; // Kubernetes also caps larger values. This bounds the work for `1e999999999`.
const LARGEST = (2n ** 63n - 1n) * NANOS;

const MALFORMED = "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";

const parseCache = new Map<string, Quantity | string>();

interface Suffix {
  readonly format: Format;
  readonly exponent: number;
  readonly factor: bigint;
}

function suffixOf(text: string): Suffix | undefined {
  const power = text === '' ? -1 : BINARY_SUFFIXES.indexOf(text);
  if (power >= 0) return { format: 'binary', exponent: 0, factor: 1024n ** BigInt(power) };
  if (Object.hasOwn(DECIMAL_EXPONENTS, text))
    return { format: 'decimal', exponent: DECIMAL_EXPONENTS[text]!, factor: 1n };
  return EXPONENT.test(text) ? { format: 'exponent', exponent: Number(text.slice(1)), factor: 1n } : undefined;
}

function divideAwayFromZero(value: bigint, by: bigint): bigint {
  const quotient = value / by;
  if (value % by === 0n) return quotient;
  return value > 0n ? quotient + 1n : quotient - 1n;
}

/** Rounds away from zero to nanos, as Kubernetes does. */
function nanosOf(digits: bigint, scale: number, factor: bigint): bigint {
  if (digits === 0n) return 0n;
  if (scale > EXPONENT_MAX) return digits > 0n ? LARGEST : -LARGEST;
  const power = scale + 9;
  if (power >= 0) return digits * factor * 10n ** BigInt(power);
  if (power < -TEXT_MAX - 9) return digits > 0n ? 1n : -1n;
  return divideAwayFromZero(digits * factor, 10n ** BigInt(-power));
}

function canonicalOf(nanos: bigint, format: Format): string {
  if (nanos === 0n) return '0';
  const size = nanos < 0n ? -nanos : nanos;
  if (format === 'binary' && size >= 1024n * NANOS && nanos % NANOS === 0n) return canonicalBinary(nanos / NANOS);
  let mantissa = nanos;
  let exponent = -9;
  while (mantissa % 1000n === 0n && (exponent < 18 || format === 'exponent')) {
    mantissa /= 1000n;
    exponent += 3;
  }
  if (format !== 'exponent') return `${mantissa}${DECIMAL_SUFFIXES.get(exponent)}`;
  return exponent === 0 ? `${mantissa}` : `${mantissa}e${exponent}`;
}

function canonicalBinary(value: bigint): string {
  let mantissa = value;
  let power = 0;
  while (mantissa % 1024n === 0n && power < 6) {
    mantissa /= 1024n;
    power++;
  }
  return `${mantissa}${BINARY_SUFFIXES[power]}`;
}

/** Returns the quantity, or Kubernetes' error message. */
function parse(text: string): Quantity | string {
  const match = text === '' || text.length > TEXT_MAX ? null : SYNTAX.exec(text);
  if (!match) return MALFORMED;
  const [, sign, whole = '', fraction = '', suffixText = ''] = match;
  const suffix = suffixOf(suffixText);
  if (!suffix) return "unable to parse quantity's suffix";
  const { exponent, factor } = suffix;
  const digits = BigInt(whole + fraction) * (sign === '-' ? -1n : 1n);
  const exact = nanosOf(digits, exponent - fraction.length, factor);
  const nanos = suffix.format === 'binary' ? capped(exact) : exact;
  const format =
    suffix.format === 'binary' && nanos < NANOS && nanos > -NANOS && nanos !== 0n ? 'decimal' : suffix.format;
  return {
    format,
    nanos,
    milli: Number(divideAwayFromZero(nanos, 1_000_000n)),
    value: Number(divideAwayFromZero(nanos, NANOS)),
    canonical: looksCanonical(whole || '0', fraction, suffix, suffixText) ? text : canonicalOf(nanos, format),
  };
}

const capped = (nanos: bigint) => (nanos > LARGEST ? LARGEST : nanos < -LARGEST ? -LARGEST : nanos);

/** Go preserves any text that it considers canonical, even if it is not quite (`+5`, `1.500`, `07`). */
function looksCanonical(whole: string, fraction: string, { format, exponent }: Suffix, suffixText: string): boolean {
  const digits = whole + fraction;
  if (format === 'binary') {
    const power = BINARY_SUFFIXES.indexOf(suffixText);
    return fraction === '' && digits.length + power * 3 < 15 && (Number(digits) & 7) !== 0;
  }
  const scale = exponent - fraction.length;
  return digits.length <= 18 && scale >= -9 && scale % 3 === 0 && !digits.endsWith('000') && !digits.startsWith('0');
}

/** Like `parse`, with a cache. */
function quantityOf(text: string | number): Quantity | string {
  const key = typeof text === 'number' ? String(text) : text;
  const known = parseCache.get(key);
  if (known !== undefined) return known;
  if (parseCache.size >= PARSED_MAX) parseCache.clear();
  const quantity = parse(key);
  parseCache.set(key, quantity);
  return quantity;
}

function mustParse(text: string | number): Quantity {
  const quantity = quantityOf(text);
  if (typeof quantity === 'string') throw new RangeError(quantity);
  return quantity;
}

/** Returns Kubernetes' error message for an invalid quantity, or undefined for a valid one. */
export function findQuantityError(text: string | number): string | undefined {
  const quantity = quantityOf(text);
  return typeof quantity === 'string' ? quantity : undefined;
}

export function isQuantity(text: string | number): boolean {
  return typeof quantityOf(text) !== 'string';
}

/** Returns thousandths, rounded up, as used for CPU. Throws RangeError for an invalid quantity. */
export function milliOf(text: string | number): number {
  return mustParse(text).milli;
}

/** Returns whole units, rounded up, as used for bytes and counts. Throws RangeError for an invalid quantity. */
export function valueOf(text: string | number): number {
  return mustParse(text).value;
}

/** Returns the exact value in billionths. Throws RangeError for an invalid quantity. */
export function nanosOfQuantity(text: string | number): bigint {
  return mustParse(text).nanos;
}

/**
 * Formats a quantity as Go does: in its original format, with the largest suffix that needs no fraction. Returns
 * undefined for an invalid quantity.
 */
export function canonicalQuantity(text: string | number): string | undefined {
  const quantity = quantityOf(text);
  return typeof quantity === 'string' ? undefined : quantity.canonical;
}

/** Returns -1, 0 or 1. Throws RangeError for an invalid quantity. */
export function compareQuantities(a: string | number, b: string | number): number {
  const left = mustParse(a).nanos;
  const right = mustParse(b).nanos;
  return left < right ? -1 : left > right ? 1 : 0;
}

/** Returns the canonical sum in the format of `a`, or of `b` if `a` is zero. Throws RangeError. */
export function addQuantities(a: string | number, b: string | number): string {
  const [left, right] = [mustParse(a), mustParse(b)];
  return canonicalOf(left.nanos + right.nanos, left.nanos === 0n ? right.format : left.format);
}

/** Returns the canonical sum in the format of the first non-zero quantity; `0` for an empty list. Throws RangeError. */
export function sumQuantities(list: Iterable<string | number>): string {
  let nanos = 0n;
  let format: Format = 'decimal';
  for (const text of list) {
    const quantity = mustParse(text);
    if (nanos === 0n) ({ format } = quantity);
    nanos += quantity.nanos;
  }
  return canonicalOf(nanos, format);
}

/** Returns `a - b` in the canonical format of `a`, or `0` if `a` does not exceed `b`. Throws RangeError. */
export function excessOf(a: string | number, b: string | number): string {
  const { nanos, format } = mustParse(a);
  const excess = nanos - mustParse(b).nanos;
  return excess > 0n ? canonicalOf(excess, format) : '0';
}

/** Formats billionths in the format of `model`. Throws RangeError. */
export function quantityLike(model: string | number, nanos: bigint): string {
  return canonicalOf(nanos, mustParse(model).format);
}

/** Formats thousandths as Go does: 500 → `500m`, 2000 → `2`. */
export function quantityOfMilli(milli: number): string {
  return canonicalOf(BigInt(Math.ceil(milli)) * 1_000_000n, 'decimal');
}

/** Formats whole units with a binary suffix: 1073741824 → `1Gi`. */
export function quantityOfBytes(bytes: number): string {
  return canonicalOf(BigInt(Math.ceil(bytes)) * NANOS, 'binary');
}
