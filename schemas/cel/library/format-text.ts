import { Failure } from '../values/failure.js';
import { ListValue } from '../values/list-value.js';
import { MapValue } from '../values/map-value.js';
import type { Meter } from '../values/meter.js';
import { formatDuration, formatTimestamp } from '../values/time.js';
import { typeNameOf } from '../values/type-name.js';
import { Duration, Timestamp, TypeValue, Uint, type Value } from '../values/value.js';
import { formatDouble } from './double-text.js';
import { badArgument, writeFormat } from './format-clauses.js';

const DEPTH_MAX = 100;
const DIGITS_MAX = 100;
const DIGITS = 6;

/**
 * Implements `'%s has %d'.format([name, count])`. Charges for the output, since a short format can repeat a long
 * string.
 */
export function format(text: string, values: ListValue, meter: Meter): string {
  return writeFormat(text, values.size, (clause, precision = DIGITS, argument) => {
    const written = writeClause(clause, Math.min(precision, DIGITS_MAX), values.at(argument), meter);
    meter.chargeText(written.length);
    return written;
  });
}

function writeClause(clause: string, precision: number, value: Value, meter: Meter): string {
  const whole = typeof value === 'bigint' ? value : value instanceof Uint ? value.value : undefined;
  const written = {
    s: () => plainText(value, meter, 0),
    d: () => whole?.toString(),
    b: () => (typeof value === 'boolean' ? String(Number(value)) : whole?.toString(2)),
    o: () => whole?.toString(8),
    x: () => whole?.toString(16) ?? hex(value),
    f: () => double(value, (number) => formatFixed(number, precision)),
    e: () => double(value, scientific)?.padStart(precision), // cel-go treats the precision as a width.
  }[clause.toLowerCase() as 's']();
  if (written === undefined) throw new Failure(badArgument(clause, typeNameOf(value)));
  return clause === 'X' ? written.toUpperCase() : written;
}

function hex(value: Value): string | undefined {
  if (typeof value === 'string') return Buffer.from(value).toString('hex');
  return value instanceof Uint8Array ? Buffer.from(value).toString('hex') : undefined;
}

const numberTexts: Readonly<Record<string, number>> = {
  NaN: Number.NaN,
  Infinity: Number.POSITIVE_INFINITY,
  '-Infinity': Number.NEGATIVE_INFINITY,
};

function double(value: Value, write: (number: number) => string): string | undefined {
  const number = typeof value === 'string' && Object.hasOwn(numberTexts, value) ? numberTexts[value] : value;
  if (typeof number !== 'number') return undefined;
  return Number.isFinite(number) ? write(number) : Number.isNaN(number) ? 'NaN' : number > 0 ? '∞' : '-∞';
}

/** Uses thousands separators, as cel-go does for en_US, and rounds half to even. */
function formatFixed(number: number, precision: number): string {
  const [whole = '', fraction] = roundedToEven(number, precision).split('.');
  const grouped = whole.replace(/\B(?=(\d{3})+$)/g, ',');
  return fraction === undefined ? grouped : `${grouped}.${fraction}`;
}

function roundedToEven(number: number, precision: number): string {
  const exact = number.toFixed(Math.min(precision + 30, DIGITS_MAX));
  const cut = exact.indexOf('.') + 1 + precision;
  const isHalf = cut > precision && /^50*$/.test(exact.slice(cut));
  const below = exact.slice(0, precision === 0 ? cut - 1 : cut);
  return isHalf && /[02468]$/.test(below) ? below : number.toFixed(precision);
}

const superscripts = '⁰¹²³⁴⁵⁶⁷⁸⁹';

function scientific(number: number): string {
  const [mantissa, exponent] = number.toExponential(DIGITS).split('e');
  const digits = String(Math.abs(Number(exponent))).padStart(2, '0');
  const raised = Array.from(digits, (digit) => superscripts[Number(digit)]).join('');
  return `${mantissa}×10${Number(exponent) < 0 ? '⁻' : ''}${raised}`;
}

/** Implements `%s`. Returns undefined for the few unsupported types. */
function plainText(value: Value, meter: Meter, depth: number): string | undefined {
  meter.charge(0.1);
  if (typeof value === 'string') return value;
  if (value === null || typeof value === 'boolean' || typeof value === 'bigint') return String(value);
  if (typeof value === 'number') return formatDouble(value);
  if (value instanceof Uint) return String(value.value);
  if (value instanceof Uint8Array) return new TextDecoder().decode(value);
  if (value instanceof TypeValue) return value.name;
  if (value instanceof Duration) return formatDuration(value);
  if (value instanceof Timestamp) return formatTimestamp(value);
  if (depth > DEPTH_MAX) throw new Failure('value is nested too deeply');
  if (value instanceof ListValue) {
    return `[${Array.from({ length: value.size }, (_, i) => literal(value.at(i), meter, depth)).join(', ')}]`;
  }
  if (!(value instanceof MapValue)) return undefined;
  const entries = value.keys().map((key) => [literal(key, meter, depth), literal(value.find(key)!, meter, depth)]);
  entries.sort(([a], [b]) => (a! < b! ? -1 : 1));
  return `{${entries.map((entry) => entry.join(':')).join(', ')}}`;
}

/** Values inside lists and maps are formatted as CEL literals. */
function literal(value: Value, meter: Meter, depth: number): string {
  if (typeof value === 'number') return value.toFixed(DIGITS);
  const text = plainText(value, meter, depth + 1);
  if (text === undefined) throw new Failure(`error during formatting: no formatting function for ${typeNameOf(value)}`);
  meter.chargeText(text.length);
  if (typeof value === 'string') return JSON.stringify(text);
  if (value instanceof Uint8Array) return `b${JSON.stringify(text)}`;
  if (value instanceof Duration) return `duration(${JSON.stringify(text)})`;
  return value instanceof Timestamp ? `timestamp(${JSON.stringify(text)})` : text;
}
