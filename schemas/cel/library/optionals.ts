import { Failure } from '../values/failure.js';
import { ListValue } from '../values/list-value.js';
import { EntryMap, keyOf, MapValue } from '../values/map-value.js';
import { shortText } from '../values/short-text.js';
import { Duration, NONE, Optional, Timestamp, Uint, type Value } from '../values/value.js';
import type { Definition } from './overload.js';

/** The values that `optional.ofNonZeroValue` treats as absent: 0, "", false, null and empty collections. */
function isZero(value: Value): boolean {
  if (value instanceof ListValue || value instanceof MapValue) return value.size === 0;
  if (value instanceof Uint) return value.value === 0n;
  if (value instanceof Duration) return value.nanos === 0n;
  if (value instanceof Timestamp) return value.seconds === -62_135_596_800 && value.nanos === 0;
  if (value instanceof Uint8Array) return value.length === 0;
  return !value && !Number.isNaN(value);
}

function valueOf(optional: Optional): Value {
  if (optional.value === undefined) throw new Failure('optional.none() dereference');
  return optional.value;
}

/** Mutates `map`. This is safe because only the comprehension that builds the map can see it. */
function insert(map: EntryMap, key: Value, value: Value): EntryMap {
  const known = keyOf(key);
  if (map.entries.has(known)) throw new Failure(`insert failed: key ${shortText(key)} already exists`);
  map.entries.set(known, [key, value]);
  return map;
}

function insertAll(map: EntryMap, added: MapValue): EntryMap {
  for (const key of added.keys()) insert(map, key, added.find(key)!);
  return map;
}

export const optionalFunctions: readonly Definition[] = [
  ['optional.of(V): optional(V)', ([value]) => new Optional(value)],
  ['optional.ofNonZeroValue(V): optional(V)', ([value]) => (isZero(value) ? NONE : new Optional(value))],
  ['optional.none(): optional(V)', () => NONE],
  ['optional(V) value(): V', ([optional]) => valueOf(optional)],
  ['optional(V) hasValue(): bool', ([optional]) => optional.value !== undefined],
  // The compiler evaluates the second argument of these two only when it is needed.
  ['optional(V) or(optional(V)): optional(V)', ([a, b]) => (a.value === undefined ? b : a)],
  ['optional(V) orValue(V): V', ([a, b]) => a.value ?? b],
  ['cel.@mapInsert(map(K, V), K, V): map(K, V)', ([map, key, value]) => insert(map, key, value)],
  ['cel.@mapInsert(map(K, V), map(K, V)): map(K, V)', ([map, added]) => insertAll(map, added)],
];
