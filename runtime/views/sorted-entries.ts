/** The entries of a type in key order. Changes are only merged in when a list is requested, so a write costs O(1). */
import type { SlabEntry } from './cache-entry.js';

const byKey = (a: SlabEntry, b: SlabEntry): number => (a.key < b.key ? -1 : a.key > b.key ? 1 : 0);

const CHANGED_MIN = 1_024;

export class SortedEntries {
  #sorted: SlabEntry[] = [];
  #changed = new Set<string>();
  #isKnown = true;

  /** Records that `key` was added, replaced or removed. */
  touch(key: string): void {
    if (!this.#isKnown) return;
    this.#changed.add(key);
    // Without lists, the set would grow without bound. At this size, a full sort is no slower than a merge.
    if (this.#changed.size > Math.max(CHANGED_MIN, this.#sorted.length)) this.touchAll();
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
    else if (this.#changed.size > 0) this.#merge(current);
    this.#isKnown = true;
    this.#changed.clear();
    return this.#sorted;
  }

  #merge(current: ReadonlyMap<string, SlabEntry>): void {
    const fresh: SlabEntry[] = [];
    for (const key of this.#changed) {
      const entry = current.get(key);
      if (entry) fresh.push(entry);
    }
    fresh.sort(byKey);
    const merged: SlabEntry[] = [];
    let next = 0;
    for (const entry of this.#sorted) {
      if (this.#changed.has(entry.key)) continue;
      while (next < fresh.length && fresh[next]!.key < entry.key) merged.push(fresh[next++]!);
      merged.push(entry);
    }
    while (next < fresh.length) merged.push(fresh[next++]!);
    this.#sorted = merged;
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
