/** A cache whose keys come from users' objects. One key can have megabytes, so their number alone is no bound. */
const KEYS_LENGTH_MAX = 4 * 1024 * 1024;

export class TextCache<V> {
  #values = new Map<string, V>();
  /** The entries that have not been used since the last sweep. */
  #unused = new Map<string, V>();
  #keysLength = 0;

  constructor(private readonly sizeMax: number) {}

  get size(): number {
    return this.#values.size + this.#unused.size;
  }

  get(key: string): V | undefined {
    return this.#values.get(key) ?? this.#revive(key);
  }

  /** Adds a key that `get` has not found. A full cache is emptied first. */
  set(key: string, value: V): void {
    if (this.size >= this.sizeMax || this.#keysLength > KEYS_LENGTH_MAX) this.clear();
    this.#values.set(key, value);
    this.#keysLength += key.length;
  }

  /** Drops the entries that have not been used since the previous sweep. */
  sweep(): void {
    for (const key of this.#unused.keys()) this.#keysLength -= key.length;
    this.#unused = this.#values;
    this.#values = new Map();
  }

  clear(): void {
    this.#values.clear();
    this.#unused.clear();
    this.#keysLength = 0;
  }

  #revive(key: string): V | undefined {
    const value = this.#unused.get(key);
    if (value === undefined) return undefined;
    this.#unused.delete(key);
    this.#values.set(key, value);
    return value;
  }
}

const sharedCaches: TextCache<unknown>[] = [];

/** Returns a cache that lasts as long as the process. It is swept, because keys with UIDs or addresses soon go unused. */
export function sharedTextCache<V>(sizeMax: number): TextCache<V> {
  const cache = new TextCache<V>(sizeMax);
  sharedCaches.push(cache);
  return cache;
}

export function sweepSharedTextCaches(): void {
  for (const cache of sharedCaches) cache.sweep();
}
