/**
 * A Map and a Set for collections that exist per pod or node and are nearly always empty. An empty V8 Map takes about
 * 180 bytes, which every garbage collection traverses; these take 32. They differ in one way: once the collection
 * becomes empty, a running iteration does not see later additions.
 */
const EMPTY: ReadonlyMap<never, never> = new Map<never, never>();

export class SparseMap<K, V> implements ReadonlyMap<K, V> {
  #held: Map<K, V> | undefined;

  get #all(): ReadonlyMap<K, V> {
    return this.#held ?? EMPTY;
  }

  get size(): number {
    return this.#held?.size ?? 0;
  }

  has(key: K): boolean {
    return this.#held?.has(key) ?? false;
  }

  get(key: K): V | undefined {
    return this.#held?.get(key);
  }

  set(key: K, value: V): void {
    (this.#held ??= new Map()).set(key, value);
  }

  delete(key: K): boolean {
    if (!this.#held?.delete(key)) return false;
    if (this.#held.size === 0) this.#held = undefined;
    return true;
  }

  clear(): void {
    this.#held?.clear();
    this.#held = undefined;
  }

  forEach(visit: (value: V, key: K, map: ReadonlyMap<K, V>) => void): void {
    for (const [key, value] of this.#all) visit(value, key, this);
  }

  keys(): MapIterator<K> {
    return this.#all.keys();
  }

  values(): MapIterator<V> {
    return this.#all.values();
  }

  entries(): MapIterator<[K, V]> {
    return this.#all.entries();
  }

  [Symbol.iterator](): MapIterator<[K, V]> {
    return this.entries();
  }
}

export class SparseSet<T> implements Iterable<T> {
  #held: Set<T> | undefined;

  get size(): number {
    return this.#held?.size ?? 0;
  }

  has(member: T): boolean {
    return this.#held?.has(member) ?? false;
  }

  add(member: T): void {
    (this.#held ??= new Set()).add(member);
  }

  delete(member: T): boolean {
    if (!this.#held?.delete(member)) return false;
    if (this.#held.size === 0) this.#held = undefined;
    return true;
  }

  clear(): void {
    this.#held?.clear();
    this.#held = undefined;
  }

  [Symbol.iterator](): Iterator<T> {
    return (this.#held ?? EMPTY).keys();
  }
}
