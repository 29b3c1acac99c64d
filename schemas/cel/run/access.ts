import { Failure, noSuchOverload } from '../values/failure.js';
import { ListValue } from '../values/list-value.js';
import { MapValue, ObjectValue, type Shape } from '../values/map-value.js';
import { shortText } from '../values/short-text.js';
import { Extension, NONE, Optional, Uint, type Value } from '../values/value.js';

/** Returns the item or field, or undefined if it is absent. Throws a Failure for a key of the wrong type. */
function lookUp(value: Value, key: Value): Value | undefined {
  if (value instanceof MapValue) {
    return value instanceof ObjectValue && typeof key !== 'string' ? noSuchOverload() : value.find(key);
  }
  if (value instanceof Extension) return typeof key === 'string' ? value.field(key) : undefined;
  if (!(value instanceof ListValue)) return undefined;
  const index = indexOf(key);
  return index >= 0 && index < value.size ? value.at(index) : undefined;
}

function indexOf(key: Value): number {
  if (typeof key === 'bigint') return Number(key);
  if (key instanceof Uint) return Number(key.value);
  if (typeof key !== 'number') throw new Failure('unsupported index type in list');
  if (!Number.isInteger(key)) throw new Failure(`unsupported index value ${key} in list`);
  return key;
}

/** Implements `value[key]` and `value.key`. Accessing an optional yields an optional. */
export function access(value: Value, key: Value): Value {
  if (value instanceof Optional) return accessOptional(value, key);
  const found = lookUp(value, key);
  if (found !== undefined) return found;
  throw new Failure(
    value instanceof ListValue ? `index out of bounds: ${shortText(key)}` : `no such key: ${shortText(key)}`,
  );
}

/** `value[?key]` and `value.?key`. */
export function accessOptional(value: Value, key: Value): Optional {
  const inner = value instanceof Optional ? value.value : value;
  const found = inner === undefined ? undefined : lookUp(inner, key);
  return found === undefined ? NONE : new Optional(found);
}

export function isPresent(value: Value, field: string): boolean {
  return accessOptional(value, field).value !== undefined;
}

/** Returns a reader for one field. It caches the field's unescaped name for the last object shape that it saw. */
export function fieldReader(field: string): (value: Value) => Value {
  let shape: Shape | undefined;
  let rawName: string | undefined;
  return (value) => {
    if (!(value instanceof ObjectValue)) return access(value, field);
    if (value.shape !== shape) {
      shape = value.shape;
      rawName = shape.rawName(field);
    }
    const found = rawName === undefined ? undefined : value.field(rawName);
    if (found === undefined) throw new Failure(`no such key: ${field}`);
    return found;
  };
}
