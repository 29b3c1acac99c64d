/** Pagination over a type's sorted objects, at the current revision or an earlier one. */
import type { ObjectKey } from '../../schemas/meta/object.js';
import type { WindowedChange } from './change-window.js';
import type { CacheEntry, Page, PageQuery } from './resource-cache.js';
import { lowerBound } from './sorted-entries.js';

/** The earlier states of the objects that have changed since. One that did not exist maps to undefined. */
export type EarlierStates = ReadonlyMap<ObjectKey, CacheEntry | undefined>;

const UNCHANGED: EarlierStates = new Map();

/** Returns a copy. */
export function inNamespace(entries: readonly CacheEntry[], namespace: string): readonly CacheEntry[] {
  return entries.slice(...rangeOf(entries, { namespace }));
}

function rangeOf(entries: readonly CacheEntry[], { namespace, after }: PageQuery): [start: number, end: number] {
  const start = after === undefined ? 0 : lowerBound(entries, `${after}\0`);
  if (namespace === undefined) return [start, entries.length];
  return [Math.max(start, lowerBound(entries, `${namespace}/`)), lowerBound(entries, `${namespace}0`)]; // '0' follows '/'.
}

const isInRange = (key: ObjectKey, { namespace, after }: PageQuery): boolean =>
  (after === undefined || key > after) && (namespace === undefined || key.startsWith(`${namespace}/`));

/** Visits the entries only up to the first match after the page. */
export function selectPage(current: readonly CacheEntry[], query: PageQuery, earlier = UNCHANGED): Page {
  const { matches, limit = Number.POSITIVE_INFINITY } = query;
  const changed = [...earlier.keys()].filter((key) => isInRange(key, query)).sort();
  const [start, end] = rangeOf(current, query);
  const entries: CacheEntry[] = [];
  for (let at = start, changedAt = 0; at < end || changedAt < changed.length;) {
    let entry = at < end ? current[at] : undefined;
    const key = changed[changedAt];
    if (key !== undefined && (!entry || key <= entry.key)) {
      if (key === entry?.key) at++;
      changedAt++;
      entry = earlier.get(key);
    } else at++;
    if (!entry || (matches && !matches(entry))) continue;
    if (entries.length >= limit) {
      const remaining = 1 + Math.max(0, end - at) + countDifference(current, changed.slice(changedAt), earlier);
      return { entries, next: entries.at(-1)?.key, remaining };
    }
    entries.push(entry);
  }
  return { entries, next: undefined, remaining: 0 };
}

/** How many more of these objects existed earlier than exist now. */
function countDifference(current: readonly CacheEntry[], keys: readonly ObjectKey[], earlier: EarlierStates): number {
  const exists = (key: ObjectKey): boolean => current[lowerBound(current, key)]?.key === key;
  return keys.filter((key) => earlier.get(key)).length - keys.filter(exists).length;
}

/** Returns the states before the changes in `newer`. `past` precedes still earlier changes, and takes precedence. */
export function statesBefore(newer: readonly WindowedChange[], past?: EarlierStates): EarlierStates {
  const states = new Map(past);
  for (const { kind, key, before } of newer) if (kind !== 'marker' && !states.has(key)) states.set(key, before);
  return states;
}
