/**
 * Looks up objects for admission plugins. A cache miss is retried after a refresh, so that a newly created object is
 * never reported as missing.
 */
import type { KubeObject, ObjectKey } from '../../schemas/meta/object.js';
import type { Clock } from '../process/clock.js';
import type { CacheEntry, ResourceCache, ResourceCaches } from '../views/resource-cache.js';

/** Calls `next` synchronously unless `found` is a promise. An extra promise per write has a noticeable cost. */
export const andThen = <T, R>(found: T | Promise<T>, next: (found: T) => R | Promise<R>): R | Promise<R> =>
  found instanceof Promise ? found.then(next) : next(found);

export class ObjectLookup {
  constructor(private readonly caches: ResourceCaches) {}

  /** Synchronous on a cache hit, which is the usual case: most writes need the same few objects. */
  find(type: string, key: ObjectKey): CacheEntry | Promise<CacheEntry | undefined> {
    return this.caches.loaded(type)?.get(key) ?? this.#fresh(type, key);
  }

  /** Like `find`, but waits up to `waitMs` for an object that a controller is about to create. */
  findOrWait(type: string, key: ObjectKey, clock: Clock, waitMs: number): ReturnType<ObjectLookup['find']> {
    return this.caches.loaded(type)?.get(key) ?? this.#awaitObject(type, key, clock, waitMs);
  }

  async #awaitObject(type: string, key: ObjectKey, clock: Clock, waitMs: number): Promise<CacheEntry | undefined> {
    const entry = await this.#fresh(type, key);
    if (entry) return entry;
    await waitForEntry(await this.caches.of(type), key, clock, waitMs);
    return this.#fresh(type, key);
  }

  /** Lists the objects of one namespace, or of all if none is given. */
  all<T extends KubeObject>(type: string, namespace?: string): readonly T[] | Promise<readonly T[]> {
    const cache = (this.caches.isRouted?.(type) ? undefined : this.caches.loaded(type)) ?? this.caches.of(type);
    return andThen(cache, (resolved) => resolved.list(namespace).map(({ object }) => object as T));
  }

  /** Like `all`, but sees every write that was acknowledged before the call. */
  async allFresh<T extends KubeObject>(type: string, namespace?: string): Promise<readonly T[]> {
    await (await this.caches.of(type)).fresh();
    return this.all<T>(type, namespace);
  }

  async #fresh(type: string, key: ObjectKey): Promise<CacheEntry | undefined> {
    const cache = await this.caches.of(type);
    const entry = cache.get(key);
    if (entry) return entry;
    await cache.fresh();
    return cache.get(key);
  }
}

/** Resolves as soon as the cache has the object, or after `waitMs`. */
function waitForEntry(cache: ResourceCache, key: ObjectKey, clock: Clock, waitMs: number): Promise<void> {
  return new Promise((resolve) => {
    const isPresent = () => cache.get(key) !== undefined;
    if (isPresent()) return resolve();
    const end = () => {
      unsubscribe();
      timer.cancel();
      resolve();
    };
    const timer = clock.after(waitMs, end);
    const unsubscribe = cache.subscribe(() => isPresent() && end());
  });
}
