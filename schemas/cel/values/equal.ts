import { ItemList, JoinedList, type ListKeys, ListValue } from './list-value.js';
import { type Key, MapValue, ObjectValue } from './map-value.js';
import type { Meter } from './meter.js';
import { compareNumbers, isNumeric } from './numbers.js';
import { plainValue } from './plain.js';
import { typeNameOf } from './type-name.js';
import { Duration, Extension, Optional, Timestamp, TypeValue, type Value } from './value.js';

/** The cost of comparing each nested value, so that repeated comparisons of large objects exhaust the budget. */
const NESTED_COST = 0.1;

/** CEL's `==`: values of different types differ, except that numbers compare by value. */
export function equal(a: Value, b: Value, meter: Meter): boolean {
  if (a === b) return !Number.isNaN(a);
  if (a === null || b === null || typeof a === 'string' || typeof a === 'boolean') return false;
  if (isNumeric(a)) return isNumeric(b) && compareNumbers(a, b) === 0;
  if (a instanceof ListValue) return b instanceof ListValue && equalLists(a, b, meter);
  if (a instanceof MapValue) return b instanceof MapValue && equalMaps(a, b, meter);
  return equalScalars(a, b, meter);
}

function equalScalars(a: Value, b: Value, meter: Meter): boolean {
  if (a instanceof Uint8Array) return b instanceof Uint8Array && compareBytes(a, b) === 0;
  if (a instanceof Duration) return b instanceof Duration && a.nanos === b.nanos;
  if (a instanceof Timestamp) return b instanceof Timestamp && a.seconds === b.seconds && a.nanos === b.nanos;
  if (a instanceof TypeValue) return b instanceof TypeValue && a.name === b.name;
  if (a instanceof Extension) return b instanceof Extension && typeNameOf(a) === typeNameOf(b) && a.equals(b);
  if (!(a instanceof Optional && b instanceof Optional)) return false;
  if (a.value === undefined || b.value === undefined) return a.value === b.value;
  return equal(a.value, b.value, meter);
}

export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  return Math.sign(Buffer.compare(a, b));
}

function equalNested(a: Value, b: Value, meter: Meter): boolean {
  meter.charge(NESTED_COST);
  return equal(a, b, meter);
}

function equalLists(a: ListValue, b: ListValue, meter: Meter): boolean {
  if (a.size !== b.size) return false;
  if (a.keys) return equalByKeys(a, b, a.keys, meter);
  for (let i = 0; i < a.size; i++) if (!equalNested(a.at(i), b.at(i), meter)) return false;
  return true;
}

function equalByKeys(a: ListValue, b: ListValue, keys: ListKeys, meter: Meter): boolean {
  const known = byKey(a, keys, meter);
  for (let i = 0; i < b.size; i++) {
    const item = b.at(i);
    const at = known.get(keys.keyOf(item));
    if (at === undefined || (keys.type === 'map' && !equalNested(a.at(at), item, meter))) return false;
  }
  return true;
}

function byKey(list: ListValue, keys: ListKeys, meter: Meter): Map<Key | undefined, number> {
  meter.charge(list.size * NESTED_COST);
  const known = new Map<Key | undefined, number>();
  for (let i = 0; i < list.size; i++) known.set(keys.keyOf(list.at(i)), i);
  return known;
}

/** CEL's `+` for lists. A set gains only new items. In a map list, items of `b` replace those with the same keys. */
export function joinLists(a: ListValue, b: ListValue, meter: Meter): ListValue {
  const { keys } = a;
  if (!keys) return a.size === 0 ? b : b.size === 0 ? a : new JoinedList(a, b);
  const indexByKey = byKey(a, keys, meter);
  meter.charge(b.size * NESTED_COST);
  const items = Array.from({ length: a.size }, (_, i) => a.at(i));
  for (let i = 0; i < b.size; i++) {
    const item = b.at(i);
    const index = indexByKey.get(keys.keyOf(item));
    if (index === undefined) {
      indexByKey.set(keys.keyOf(item), items.length);
      items.push(item);
    } else if (keys.type === 'map') items[index] = item;
  }
  return new ItemList(items, keys);
}

function equalMaps(a: MapValue, b: MapValue, meter: Meter): boolean {
  if (a.size !== b.size) return false;
  if (a instanceof ObjectValue && b instanceof ObjectValue) return equalObjects(a, b, meter);
  for (const key of a.keys()) {
    const [left, right] = [a.find(key), b.find(key)];
    if (left === undefined || right === undefined ? left !== right : !equalNested(left, right, meter)) return false;
  }
  return true;
}

/** Fields without a type in the schema are compared as plain JSON. */
function equalObjects(a: ObjectValue, b: ObjectValue, meter: Meter): boolean {
  for (const name of Object.keys(a.raw)) {
    if (a.raw[name] === b.raw[name]) continue;
    const [left, right] = a.shape.adapters.has(name)
      ? [a.field(name), b.field(name)]
      : [plainValue(a.raw[name]), plainValue(Object.hasOwn(b.raw, name) ? b.raw[name] : a.raw[name])];
    if (left === undefined || right === undefined ? left !== right : !equalNested(left, right, meter)) return false;
  }
  return true;
}
