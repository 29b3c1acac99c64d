/**
 * Shares parsed objects between views that are initialized together. Controllers start at the same time, and each new
 * view reads all objects of its type. The cache itself keeps too few parsed objects to avoid parsing them again.
 */
import type { KubeObject } from '../../schemas/meta/object.js';
import type { CacheEntry, ResourceCache } from './resource-cache.js';

export type ObjectOf = (entry: CacheEntry) => KubeObject;

export const ownObject: ObjectOf = (entry) => entry.object;

/** This many parsed objects of one type take some tens of megabytes. */
const PARSED_MAX = 8_192;

export class InitialParseCache {
  /** Weak references last at least until the end of the turn, and need no signal that the last view is initialized. */
  readonly #parsed = new WeakMap<ResourceCache, WeakRef<Map<CacheEntry, KubeObject>>>();

  /** Returns a parsing function for one pass over the cache. Do not retain it afterwards. */
  parserFor(cache: ResourceCache): ObjectOf {
    const parsed = this.#parsed.get(cache)?.deref() ?? new Map<CacheEntry, KubeObject>();
    this.#parsed.set(cache, new WeakRef(parsed));
    return (entry) => {
      const object = parsed.get(entry) ?? entry.object;
      if (parsed.size < PARSED_MAX) parsed.set(entry, object);
      return object;
    };
  }
}
