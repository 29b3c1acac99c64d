/** The entries of a type in key order. Changes are only merged in when a list is requested, so a write costs O(1). */
import type { SlabEntry } from './cache-entry.js';

const byKey = (a: SlabEntry, b: SlabEntry): number => (a.key < b.key ? -1 : a.key > b.key ? 1 : 0);

/** Moving the array's tail for each of this many changes costs about as much as building a new array. */
const PATCHED_MAX = 32;

export class SortedEntries {
  #sorted: SlabEntry[] = [];
  #changed = new Set<string>();
  #isKnown = true;
  #isShared = false;

  /** Records that `key` was added, replaced or removed. */
  touch(key: string): void {
    if (!this.#isKnown) return;
    this.#changed.add(key);
    // Without lists, the set would grow without bound. At this size, a full sort is no slower than a merge.
    if (this.#changed.size > Math.max(PATCHED_MAX, this.#sorted.length)) this.touchAll();
  }

  /** Discards the order, so that the next list sorts all entries. */
  touchAll(): void {
    this.#isKnown = false;
    this.#sorted = [];
    this.#changed.clear();
  }

  /** Returns the sorted entries. The array must not be modified, and is valid until the next call. */
  sorted(current: ReadonlyMap<string, SlabEntry>): readonly SlabEntry[] {
    if (!this.#isKnown) this.#sorted = [...current.values()].sort(byKey);
    else if (this.#changed.size > (this.#isShared ? 0 : PATCHED_MAX)) this.#merge(current);
    else this.#patch(current);
    this.#isKnown = true;
    this.#changed.clear();
    return this.#sorted;
  }

  /** Like `sorted`, but later changes leave the array as it is. */
  snapshot(current: ReadonlyMap<string, SlabEntry>): readonly SlabEntry[] {
    const sorted = this.sorted(current);
    this.#isShared = true;
    return sorted;
  }

  #patch(current: ReadonlyMap<string, SlabEntry>): void {
    for (const key of this.#changed) {
      const at = lowerBound(this.#sorted, key);
      const entry = current.get(key);
      this.#sorted.splice(at, this.#sorted[at]?.key === key ? 1 : 0, ...(entry ? [entry] : []));
    }
  }

  #merge(current: ReadonlyMap<string, SlabEntry>): void {
    const old = this.#sorted;
    const merged: SlabEntry[] = [];
    let at = 0;
    for (const key of [...this.#changed].sort()) {
      for (const end = lowerBound(old, key); at < end; at++) merged.push(old[at]!);
      if (old[at]?.key === key) at++;
      const entry = current.get(key);
      if (entry) merged.push(entry);
    }
    this.#sorted = merged.concat(old.slice(at));
    this.#isShared = false;
  }
}

/** Returns the index of the first entry whose key is ≥ `key`. */
export function lowerBound(entries: readonly { key: string }[], key: string): number {
  let low = 0;
  let high = entries.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (entries[middle]!.key < key) low = middle + 1;
    else high = middle;
  }
  return low;
}
