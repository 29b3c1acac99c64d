import { parseDouble, parseInteger, parseUnsigned } from '../../go/numbers.js';
import { Failure } from '../values/failure.js';
import { ListValue } from '../values/list-value.js';
import { MapValue } from '../values/map-value.js';
import type { Meter } from '../values/meter.js';
import { toInt, toUint } from '../values/numbers.js';
import { formatDuration, formatTimestamp, checkedTimestamp, parseDuration, parseTimestamp } from '../values/time.js';
import { typeNameOf } from '../values/type-name.js';
import { type Duration, type Timestamp, TypeValue, type Uint, type Value } from '../values/value.js';
import { stringCost } from './costs.js';
import { formatDouble } from './double-text.js';
import type { Definition } from './overload.js';

const identity = ([value]: readonly Value[]) => value!;

function badConversion(from: string, to: string): never {
  throw new Failure(`type conversion error from '${from}' to '${to}'`);
}

const badText = (type: string): never => badConversion('string', type);

function parseWholeNumber(text: string, type: 'int' | 'uint', meter: Meter): Value {
  meter.chargeText(text.length - 64); // Only leading zeros make a valid number longer.
  if (type === 'int') return parseInteger(text) ?? badText(type);
  return toUint(parseUnsigned(text) ?? badText(type));
}

function double(text: string, meter: Meter): number {
  meter.chargeText(text.length);
  return parseDouble(text) ?? badText('double');
}

const trueTexts = new Set(['1', 't', 'T', 'true', 'TRUE', 'True']);
const falseTexts = new Set(['0', 'f', 'F', 'false', 'FALSE', 'False']);

function bool(text: string): boolean {
  return trueTexts.has(text) || (falseTexts.has(text) ? false : badText('bool'));
}

/** Truncates towards zero. As doubles, the 64-bit limits equal the values just beyond them, so both are rejected. */
function truncate(value: number, type: 'int' | 'uint'): Value {
  const beyond = type === 'int' ? value <= -(2 ** 63) || value >= 2 ** 63 : value < 0 || value >= 2 ** 64;
  if (beyond || !Number.isFinite(value)) {
    throw new Failure(type === 'int' ? 'integer overflow' : 'unsigned integer overflow');
  }
  const whole = BigInt(Math.trunc(value));
  return type === 'int' ? whole : toUint(whole);
}

function textOf(bytes: Uint8Array): string {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    throw new Failure('invalid UTF-8 in bytes, cannot convert to string');
  }
}

/** String length is counted in code points. */
function countOf(value: Value): number {
  if (typeof value === 'string') return codePoints(value);
  if (value instanceof Uint8Array) return value.length;
  return (value as ListValue | MapValue).size;
}

function codePoints(text: string): number {
  let pairs = 0;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit >= 0xd800 && unit <= 0xdbff) pairs++;
  }
  return text.length - pairs;
}

const size: Definition[1] = ([value], meter) => {
  if (typeof value === 'string') meter.chargeText(value.length);
  const count = countOf(value);
  if (value instanceof MapValue) meter.charge(count * 0.1); // JavaScript counts the keys each time.
  return BigInt(count);
};

const readingText = stringCost(0);

export const conversions: readonly Definition[] = [
  ...['bytes', 'list(A)', 'map(A, B)', 'string'].flatMap((type): Definition[] => [
    [`size(${type}): int`, size],
    [`${type.replace(', ', ',')} size(): int`, size],
  ]),
  ['type(A): type(A)', ([value]) => new TypeValue(typeNameOf(value))],
  ['dyn(A): dyn', identity],
  ['bool(bool): bool', identity],
  ['bool(string): bool', ([text]) => bool(text)],
  ['bytes(bytes): bytes', identity],
  [
    'bytes(string): bytes',
    ([text]) => new TextEncoder().encode(text),
    { ...readingText, resultSize: (call) => ({ min: call.size(0).min, max: call.size(0).max * 4 }) },
  ],
  ['double(double): double', identity],
  ['double(int): double', ([value]) => Number(value)],
  ['double(string): double', ([text], meter) => double(text, meter)],
  ['double(uint): double', ([value]) => Number((value as Uint).value)],
  ['duration(duration): duration', identity],
  // CEL declares this overload but does not implement it.
  ['duration(int): duration', () => badConversion('int', 'google.protobuf.Duration')],
  ['duration(string): duration', ([text]) => parseDuration(text) ?? badText('google.protobuf.Duration')],
  ['int(int): int', identity],
  ['int(double): int', ([value]) => truncate(value, 'int')],
  ['int(duration): int', ([value]) => (value as Duration).nanos],
  ['int(string): int', ([text], meter) => parseWholeNumber(text, 'int', meter)],
  ['int(timestamp): int', ([value]) => BigInt((value as Timestamp).seconds)],
  ['int(uint): int', ([value]) => toInt((value as Uint).value)],
  ['string(string): string', identity],
  ['string(bool): string', ([value]) => String(value)],
  [
    'string(bytes): string',
    ([bytes]) => textOf(bytes),
    { ...readingText, resultSize: (call) => ({ min: Math.floor(call.size(0).min / 4), max: call.size(0).max }) },
  ],
  ['string(double): string', ([value]) => formatDouble(value)],
  ['string(duration): string', ([value]) => formatDuration(value)],
  ['string(int): string', ([value]) => String(value)],
  ['string(timestamp): string', ([value]) => formatTimestamp(value)],
  ['string(uint): string', ([value]) => String((value as Uint).value)],
  ['timestamp(timestamp): timestamp', identity],
  ['timestamp(int): timestamp', ([value]) => checkedTimestamp(Number(value), 0)],
  ['timestamp(string): timestamp', ([text]) => parseTimestamp(text) ?? badText('google.protobuf.Timestamp')],
  ['uint(uint): uint', identity],
  ['uint(double): uint', ([value]) => truncate(value, 'uint')],
  ['uint(int): uint', ([value]) => toUint(value)],
  ['uint(string): uint', ([text], meter) => parseWholeNumber(text, 'uint', meter)],
];
