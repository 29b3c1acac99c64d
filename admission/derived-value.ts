/**
 * Maintains a value derived from all objects of a type, which a plugin needs to decide which writes it handles. The
 * value is available synchronously, because every write needs it.
 */
import type { KubeObject } from '../schemas/meta/object.js';
import type { ChangeEvent } from '../runtime/views/change.js';
import type { CacheEntry, ResourceCache, ResourceCaches } from '../runtime/views/resource-cache.js';

interface Derivation<T> {
  /** Recomputes the value after each change for which `mayMatter` is true. */
  readonly read: (cache: ResourceCache) => T;
  readonly mayMatter: (change: ChangeEvent) => boolean;
}

export class DerivedValue<T> {
  #current: T | undefined;
  #loading: Promise<T> | undefined;
  readonly #listeners = new Set<() => void>();

  constructor(
    private readonly caches: ResourceCaches,
    private readonly type: string,
    private readonly reading: Derivation<T>,
  ) {}

  /** Undefined until the objects are loaded. The first access starts the load. */
  get current(): T | undefined {
    if (this.#current !== undefined) return this.#current;
    const loaded = this.caches.loaded(this.type);
    if (loaded && !this.#loading) {
      void this.caches.of(this.type); // Keeps the cache from being released.
      return this.#follow(loaded);
    }
    // The write that needs these objects gets the same error and reports it. The next access tries again.
    if (!this.#loading) this.load().catch(() => this.#notify());
    return undefined;
  }

  /** Idempotent. Can be retried after a failure, e.g. while the store was unavailable. */
  load(): Promise<T> {
    this.#loading ??= this.caches.of(this.type).then(
      (cache) => {
        if (this.#current !== undefined) return this.#current;
        const first = this.#follow(cache);
        this.#notify();
        return first;
      },
      (error: unknown) => {
        this.#loading = undefined;
        throw error;
      },
    );
    return this.#loading.then((first) => this.#current ?? first);
  }

  /** Calls `listener` when a load finishes and whenever the value changes. */
  onChange(listener: () => void): void {
    this.#listeners.add(listener);
  }

  #follow(cache: ResourceCache): T {
    const { read, mayMatter } = this.reading;
    const first = read(cache);
    this.#current = first;
    cache.subscribe((changes, isReload) => {
      if (!isReload && !changes.some(mayMatter)) return;
      const next = read(cache);
      if (next === this.#current) return;
      this.#current = next;
      this.#notify();
    });
    return first;
  }

  #notify(): void {
    for (const listener of this.#listeners) listener();
  }
}

/** Follows all objects of a type, sorted by name. */
export const watchObjects = <T extends KubeObject>(caches: ResourceCaches, type: string): DerivedValue<readonly T[]> =>
  new DerivedValue(caches, type, {
    read: (cache) => cache.list().map(({ object }) => object as T),
    mayMatter: ({ kind }) => kind !== 'marker',
  });

type Matcher = (labels: CacheEntry['labels']) => boolean;

/** Follows whether any object exists, or any whose labels match. The latter may require a full scan. */
export const watchPresence = (caches: ResourceCaches, type: string, matches?: Matcher): DerivedValue<boolean> =>
  new DerivedValue(caches, type, {
    read: (cache) =>
      matches ? cache.page({ limit: 1, matches: ({ labels }) => matches(labels) }).entries.length > 0 : cache.size > 0,
    mayMatter: ({ entry, previous }) => !matches || matches(entry?.labels) || matches(previous?.labels),
  });

/** True if the cache is loaded and has no such objects in the namespace. */
export function hasNone(caches: ResourceCaches, type: string, namespace: string | undefined): boolean {
  const cache = caches.loaded(type);
  return cache !== undefined && namespace !== undefined && cache.list(namespace).length === 0;
}
