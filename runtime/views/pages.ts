/** Pagination over a type's sorted objects, at the current revision or an earlier one. */
import type { ObjectKey } from '../../schemas/meta/object.js';
import type { WindowedChange } from './change-window.js';
import type { CacheEntry, Page, PageQuery } from './resource-cache.js';
import { lowerBound } from './sorted-entries.js';

export function inNamespace(entries: readonly CacheEntry[], namespace: string | undefined): readonly CacheEntry[] {
  if (namespace === undefined) return entries;
  return entries.slice(lowerBound(entries, `${namespace}/`), lowerBound(entries, `${namespace}0`)); // '0' follows '/'.
}

export function selectPage(all: readonly CacheEntry[], query: PageQuery): Page {
  const entries = inNamespace(all, query.namespace);
  const limit = query.limit ?? Number.POSITIVE_INFINITY;
  const picked: CacheEntry[] = [];
  let at = query.after === undefined ? 0 : lowerBound(entries, `${query.after}\0`);
  for (; at < entries.length && picked.length < limit; at++) {
    const entry = entries[at]!;
    if (!query.matches || query.matches(entry)) picked.push(entry);
  }
  // There is a next page only if a later entry matches.
  const more = query.matches ? entries.slice(at).some(query.matches) : at < entries.length;
  return { entries: picked, next: more ? picked.at(-1)?.key : undefined, remaining: more ? entries.length - at : 0 };
}

/**
 * Returns the sorted objects with the changes in `newer` undone. `past` holds the states from before still earlier
 * changes, and takes precedence.
 */
export function undoChanges(
  entries: readonly CacheEntry[],
  newer: readonly WindowedChange[],
  past?: ReadonlyMap<ObjectKey, CacheEntry | undefined>,
): readonly CacheEntry[] {
  const at = new Map(past);
  for (const change of newer) if (change.kind !== 'marker' && !at.has(change.key)) at.set(change.key, change.before);
  if (at.size === 0) return entries;
  const kept = entries.filter((entry) => !at.has(entry.key));
  const before = [...at.values()].filter((entry) => entry !== undefined);
  return [...kept, ...before].sort((a, b) => (a.key < b.key ? -1 : a.key > b.key ? 1 : 0));
}
