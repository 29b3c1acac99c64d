import { ListValue } from '../../schemas/cel/values/list-value.js';
import { MapValue } from '../../schemas/cel/values/map-value.js';
import { formatDuration, formatTimestamp } from '../../schemas/cel/values/time.js';
import { typeNameOf } from '../../schemas/cel/values/type-name.js';
import { Duration, Optional, Timestamp, TypeValue, Uint, type Value } from '../../schemas/cel/values/value.js';

/** Formats a value as a CEL expression, like cel-go's types.Format. */
export function celText(value: Value): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'number') return doubleText(value);
  if (value === null || typeof value !== 'object') return String(value);
  if (value instanceof Uint) return `${value.value}u`;
  if (value instanceof Uint8Array) {
    return `b"${Array.from(value, (byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('')}"`;
  }
  if (value instanceof Duration) return `duration("${formatDuration(value)}")`;
  if (value instanceof Timestamp) return `timestamp("${formatTimestamp(new Timestamp(value.seconds, value.nanos))}")`;
  if (value instanceof Optional)
    return value.value === undefined ? 'optional.none()' : `optional.of(${celText(value.value)})`;
  if (value instanceof ListValue) {
    return `[${Array.from({ length: value.size }, (_, i) => celText(value.at(i))).join(', ')}]`;
  }
  if (!(value instanceof MapValue)) return value instanceof TypeValue ? value.name : typeNameOf(value);
  const entries = value.keys().map((key) => [celText(key), celText(value.find(key)!)]);
  return `{${entries
    .sort(([a], [b]) => (a! < b! ? -1 : 1))
    .map((entry) => entry.join(': '))
    .join(', ')}}`;
}

/** Always has a decimal point and never an exponent. */
function doubleText(value: number): string {
  if (Number.isNaN(value)) return 'double("NaN")';
  if (!Number.isFinite(value)) return `double("${value}")`;
  const sign = value < 0 || Object.is(value, -0) ? '-' : '';
  const [mantissa = '', exponent] = Math.abs(value).toExponential().split('e');
  const digits = mantissa.replace('.', '');
  const point = Number(exponent) + 1;
  if (point <= 0) return `${sign}0.${'0'.repeat(-point)}${digits}`;
  return `${sign}${digits.slice(0, point).padEnd(point, '0')}.${digits.slice(point) || '0'}`;
}
