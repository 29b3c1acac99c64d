/** Sorting and merging that can be paused. The built-in sort would block the thread for 150,000 rows. */
import { isPausePoint, type Sliced } from '../../../runtime/process/slicer.js';

type Compare<T> = (a: T, b: T) => number;

const RUN_LENGTH = 2_048;
/** Up to this many distinct values, grouping is faster than comparing. */
const GROUPS_MAX = 8_192;

export function* filterInSlices<T>(items: readonly T[], isKept: (item: T) => boolean): Sliced<T[]> {
  const kept: T[] = [];
  for (let i = 0; i < items.length; i++) {
    if (isKept(items[i]!)) kept.push(items[i]!);
    if (isPausePoint(i)) yield;
  }
  return kept;
}

function* merge<T>(left: T[], right: T[], compare: Compare<T>): Sliced<T[]> {
  if (right.length === 0 || compare(left.at(-1)!, right[0]!) <= 0) return left.concat(right);
  const merged: T[] = [];
  let [l, r] = [0, 0];
  while (l < left.length && r < right.length) {
    merged.push(compare(left[l]!, right[r]!) <= 0 ? left[l++]! : right[r++]!);
    if (isPausePoint(merged.length)) yield;
  }
  return merged.concat(left.slice(l), right.slice(r));
}

/** A stable merge sort. Returns a new array. */
export function* sortInSlices<T>(items: readonly T[], compare: Compare<T>): Sliced<T[]> {
  let runs: T[][] = [];
  for (let start = 0; start < items.length; start += RUN_LENGTH) {
    runs.push(items.slice(start, start + RUN_LENGTH).sort(compare));
    yield;
  }
  while (runs.length > 1) {
    const longer: T[][] = [];
    for (let i = 0; i < runs.length; i += 2) longer.push(yield* merge(runs[i]!, runs[i + 1] ?? [], compare));
    runs = longer;
  }
  return runs[0] ?? [];
}

/** A stable sort that computes each item's value once. Only identical values may compare as equal. */
export function* sortByValue<T, V>(items: readonly T[], valueOf: (item: T) => V, compare: Compare<V>): Sliced<T[]> {
  const values: V[] = [];
  const groups = new Map<V, number[]>();
  const positions: number[] = [];
  for (let i = 0; i < items.length; i++) {
    const value = valueOf(items[i]!);
    values.push(value);
    positions.push(i);
    if (groups.size <= GROUPS_MAX) (groups.get(value) ?? groups.set(value, []).get(value)!).push(i);
    if (isPausePoint(i)) yield;
  }
  const runs =
    groups.size <= GROUPS_MAX
      ? (yield* sortInSlices([...groups.keys()], compare)).map((value) => groups.get(value)!)
      : [yield* sortInSlices(positions, (a, b) => compare(values[a]!, values[b]!))];
  const sorted: T[] = [];
  for (const run of runs) for (let i = 0; i < run.length; i++) if (isPausePoint(sorted.push(items[run[i]!]!))) yield;
  return sorted;
}

/** Merges a few sorted items into many, with a binary search for each, and skips those that are there already. */
export function* insertInSlices<T>(many: readonly T[], few: readonly T[], compare: Compare<T>): Sliced<T[]> {
  const merged: T[] = [];
  let next = 0;
  for (const item of few) {
    let [low, high] = [next, many.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (compare(many[middle]!, item) < 0) low = middle + 1;
      else high = middle;
    }
    while (next < low) merged.push(many[next++]!);
    if (many[next] !== item) merged.push(item);
    yield;
  }
  return merged.concat(many.slice(next));
}
