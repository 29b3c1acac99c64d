/** Interns label sets and selectable fields, so that objects with equal ones share a single copy. */
import { TextCache } from '../../schemas/meta/text-cache.js';

type StringMap = Readonly<Record<string, string>>;

export class StringMapInterner {
  readonly #interned: TextCache<StringMap>;
  /** Consecutive sets are often equal, and a comparison is cheaper than a lookup. */
  #last: StringMap = {};

  /** The table is cleared when it reaches `setsMax` sets. */
  constructor(setsMax: number) {
    this.#interned = new TextCache(setsMax);
  }

  /** Returns an equal set that was seen earlier, or else `map` itself. */
  intern(map: StringMap | undefined): StringMap | undefined {
    if (!map) return undefined;
    if (!areEqual(map, this.#last)) this.#last = this.#find(map);
    return this.#last;
  }

  clearIfLargerThan(sets: number): void {
    if (this.#interned.size > sets) this.#interned.clear();
  }

  #find(map: StringMap): StringMap {
    const id = idOf(map);
    const existing = this.#interned.get(id);
    if (existing) return existing;
    this.#interned.set(id, map);
    return map;
  }
}

const RECENT_MAX = 8;

/**
 * Interns against the last few sets only. It suits values that have few variants, such as a Secret's type, or that are
 * nearly all distinct, such as a pod's node and IP address, where a table would not help.
 */
export class RecentStringMapInterner {
  readonly #recent: StringMap[] = [];
  #next = 0;

  intern(map: StringMap | undefined): StringMap | undefined {
    if (!map) return undefined;
    for (const existing of this.#recent) if (areEqual(map, existing)) return existing;
    this.#recent[this.#next] = map;
    this.#next = (this.#next + 1) % RECENT_MAX;
    return map;
  }
}

function areEqual(first: StringMap, other: StringMap): boolean {
  let count = 0;
  for (const name in first) {
    if (first[name] === undefined || first[name] !== other[name]) return false;
    count++;
  }
  for (const _ in other) count--;
  return count === 0;
}

/** Builds a key with length prefixes, because values may contain any separator. */
function idOf(map: StringMap): string {
  let id = '';
  for (const name in map) {
    const text = `${map[name]}`; // Values stored before they were validated may not be strings, and must still load.
    id += `${name.length} ${text.length} ${name}${text}`;
  }
  return id;
}
