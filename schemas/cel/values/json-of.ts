import { Failure } from './failure.js';
import { ListValue } from './list-value.js';
import { MapValue } from './map-value.js';
import { formatDuration, formatTimestamp } from './time.js';
import { typeNameOf } from './type-name.js';
import { Duration, Timestamp, Uint, type Value } from './value.js';

/**
 * Converts a value to JSON. Timestamps and durations become strings, and bytes become base64. Throws a Failure for
 * values without a JSON form.
 */
export function jsonOf(value: Value): unknown {
  if (value === null || typeof value === 'string' || typeof value === 'boolean' || typeof value === 'number')
    return value;
  if (typeof value === 'bigint') return Number(value);
  if (value instanceof Uint) return Number(value.value);
  if (value instanceof ListValue) return Array.from({ length: value.size }, (_, i) => jsonOf(value.at(i)));
  if (value instanceof MapValue)
    return Object.fromEntries(value.keys().map((key) => [nameOf(key), partOf(value, key)]));
  if (value instanceof Timestamp) return formatTimestamp(value);
  if (value instanceof Duration) return formatDuration(value);
  if (value instanceof Uint8Array) return Buffer.from(value).toString('base64');
  throw new Failure(`unsupported type: ${typeNameOf(value)}`);
}

const partOf = (map: MapValue, key: Value): unknown => jsonOf(map.find(key) ?? null);

function nameOf(key: Value): string {
  if (typeof key === 'string') return key;
  throw new Failure(`map key is of type ${typeNameOf(key)}, not string`);
}
