import { compare } from '../values/compare.js';
import { equal } from '../values/equal.js';
import { Failure, noSuchOverload } from '../values/failure.js';
import { ItemList, ListValue } from '../values/list-value.js';
import type { Meter } from '../values/meter.js';
import { typeNameOf } from '../values/type-name.js';
import { Duration, Optional, Uint, type Value } from '../values/value.js';
import { allPairsCost, flattenCost, newListCost, pairwiseCost, sameSize, listScanCost, sizeOf } from './costs.js';
import { isIn } from './operators.js';
import { exactly, SIZE_MAX } from '../cost/size.js';
import type { Definition } from './overload.js';
import { operators } from './operators.js';

const itemsOf = (list: ListValue): Value[] => Array.from({ length: list.size }, (_, i) => list.at(i));

function isSorted(list: ListValue): boolean {
  for (let i = 1; i < list.size; i++) if (compare(list.at(i - 1), list.at(i), '_<_') > 0) return false;
  return true;
}

/** Returns the first maximum (`direction` 1) or minimum (-1). */
function extreme(list: ListValue, name: string, direction: 1 | -1): Value {
  if (list.size === 0) throw new Failure(`${name} called on empty list`);
  return itemsOf(list).reduce((best, item) => (compare(item, best, '_<_') * direction > 0 ? item : best));
}

const add = operators.find(([signature]) => signature.startsWith('_+_(int'))![1];

function positionOf(list: ListValue, item: Value, meter: Meter, last: boolean): bigint {
  for (let i = 0; i < list.size; i++) {
    const at = last ? list.size - 1 - i : i;
    if (equal(list.at(at), item, meter)) return BigInt(at);
  }
  return -1n;
}

function slice(list: ListValue, start: bigint, end: bigint): ListValue {
  const reason =
    start < 0n || end < 0n
      ? 'negative indexes not supported'
      : start > end
        ? 'start index must be less than or equal to end index'
        : end > list.size && `list is length ${list.size}`;
  if (reason) throw new Failure(`cannot slice(${start}, ${end}), ${reason}`);
  return new ItemList(Array.from({ length: Number(end - start) }, (_, i) => list.at(Number(start) + i)));
}

function flatten(list: ListValue, depth: bigint, meter: Meter, into: Value[] = []): Value[] {
  if (depth < 0n) throw new Failure('level must be non-negative');
  for (let i = 0; i < list.size; i++) {
    const item = list.at(i);
    meter.charge(0.1); // Nested lists can repeat the same list many times, so the outer size does not bound the work.
    if (item instanceof ListValue && depth > 0n) flatten(item, depth - 1n, meter, into);
    else into.push(item);
  }
  return into;
}

function sortByKeys(list: ListValue, keys: ListValue): ListValue {
  if (list.size !== keys.size) {
    throw new Failure(
      `@sortByAssociatedKeys() expected a list of the same size as the associated keys list, but got ${list.size} and ${keys.size} elements respectively`,
    );
  }
  const type = keys.size > 0 ? typeNameOf(keys.at(0)) : '';
  const pairs = itemsOf(list).map((item, i) => ({ item, key: keys.at(i) }));
  if (pairs.some(({ key }) => typeNameOf(key) !== type)) throw new Failure('list elements must have the same type');
  return new ItemList(pairs.sort((a, b) => compare(a.key, b.key, '_<_')).map(({ item }) => item));
}

function distinct(list: ListValue, meter: Meter): ListValue {
  const kept: Value[] = [];
  for (const item of itemsOf(list)) if (!kept.some((other) => equal(item, other, meter))) kept.push(item);
  return new ItemList(kept);
}

function containsAll(list: ListValue, items: ListValue, meter: Meter): boolean {
  return itemsOf(items).every((item) => isIn(item, list, meter));
}

function unwrap(list: ListValue): ListValue {
  const present: Value[] = [];
  for (const item of itemsOf(list)) {
    if (!(item instanceof Optional)) return noSuchOverload();
    if (item.value !== undefined) present.push(item.value);
  }
  return new ItemList(present);
}

const ordered = ['int', 'uint', 'double', 'bool', 'duration', 'timestamp', 'string', 'bytes'];
const zeros: Readonly<Record<string, Value>> = { int: 0n, uint: new Uint(0n), double: 0, duration: new Duration(0n) };

const sliceCost = newListCost(
  ([list, start, end]) => Math.max(0, Math.min(Number(end), sizeOf(list!)) - Math.max(0, Number(start))),
  (call) => {
    const size = call.literal(2, call.size(0).max) - call.literal(1, 0);
    // Wraps around like an unsigned integer, as in Kubernetes' estimate.
    return exactly(size < 0 ? SIZE_MAX + size : size);
  },
);
const ranged = newListCost(
  ([end]) => Math.max(0, Number(end)),
  (call) => exactly(call.literal(0, SIZE_MAX)),
);
const reversed = newListCost(([list]) => sizeOf(list!), sameSize);

export const listFunctions: readonly Definition[] = [
  ...ordered.flatMap((type): Definition[] => [
    [`list(${type}) isSorted(): bool`, ([list]) => isSorted(list), listScanCost],
    [`list(${type}) max(): ${type}`, ([list]) => extreme(list, 'max', 1), listScanCost],
    [`list(${type}) min(): ${type}`, ([list]) => extreme(list, 'min', -1), listScanCost],
    [`list(${type}) sort(): list(${type})`, ([list]) => sortByKeys(list, list), allPairsCost(0)],
    [
      `list(T) @sortByAssociatedKeys(list(${type})): list(T)`,
      ([list, keys]) => sortByKeys(list, keys),
      allPairsCost(1),
    ],
  ]),
  ...Object.entries(zeros).map(([type, zero]): Definition => {
    const sum = (list: ListValue, meter: Meter) => itemsOf(list).reduce((a, b) => add([a, b], meter), zero);
    return [`list(${type}) sum(): ${type}`, ([list], meter) => sum(list, meter), listScanCost];
  }),
  ['list(A) indexOf(A): int', ([list, item], meter) => positionOf(list, item, meter, false), listScanCost],
  ['list(A) lastIndexOf(A): int', ([list, item], meter) => positionOf(list, item, meter, true), listScanCost],
  ['list(T) slice(int, int): list(T)', ([list, start, end]) => slice(list, start, end), sliceCost],
  ['list(list(T)) flatten(): list(T)', ([list], meter) => new ItemList(flatten(list, 1n, meter)), flattenCost(false)],
  [
    'list(dyn) flatten(int): list(dyn)',
    ([list, depth], meter) => new ItemList(flatten(list, depth, meter)),
    flattenCost(true),
  ],
  [
    'lists.range(int): list(int)',
    ([end]) => new ItemList(Array.from({ length: Math.max(0, Number(end)) }, (_, i) => BigInt(i))),
    ranged,
  ],
  ['list(T) reverse(): list(T)', ([list]) => new ItemList(itemsOf(list).reverse()), reversed],
  ['list(T) distinct(): list(T)', ([list], meter) => distinct(list, meter), allPairsCost(0, false)],
  ['list(V) first(): optional(V)', ([list]) => new Optional(list.size > 0 ? list.at(0) : undefined)],
  ['list(V) last(): optional(V)', ([list]) => new Optional(list.size > 0 ? list.at(list.size - 1) : undefined)],
  ['optional.unwrap(list(optional(V))): list(V)', ([list]) => unwrap(list)],
  ['list(optional(V)) unwrapOpt(): list(V)', ([list]) => unwrap(list)],
  ['sets.contains(list(T), list(T)): bool', ([list, items], meter) => containsAll(list, items, meter), pairwiseCost(1)],
  [
    'sets.equivalent(list(T), list(T)): bool',
    ([a, b], meter) => containsAll(a, b, meter) && containsAll(b, a, meter),
    pairwiseCost(2),
  ],
  [
    'sets.intersects(list(T), list(T)): bool',
    ([a, b], meter) => itemsOf(a).some((item) => isIn(item, b, meter)),
    pairwiseCost(1),
  ],
];
