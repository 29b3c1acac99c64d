/** Controllers start together, and each view that they open looks at all objects of its type. A cache keeps too few of them parsed to spare the next view that work. */
import type { KubeObject } from '../../schemas/meta/object.js';
import type { CacheEntry, ResourceCache } from './resource-cache.js';

export type ObjectOf = (entry: CacheEntry) => KubeObject;

export const ownObject: ObjectOf = (entry) => entry.object;

/** So many objects of one type take some tens of megabytes. */
const PARSED_MAX = 8_192;

export class FirstLooks {
  /** Held weakly, so they stay at least to the end of the turn, and nobody has to say when the last view has begun. */
  readonly #parsed = new WeakMap<ResourceCache, WeakRef<Map<CacheEntry, KubeObject>>>();

  /** For one pass over the cache, and not to be kept. */
  at(cache: ResourceCache): ObjectOf {
    const parsed = this.#parsed.get(cache)?.deref() ?? new Map<CacheEntry, KubeObject>();
    this.#parsed.set(cache, new WeakRef(parsed));
    return (entry) => {
      const object = parsed.get(entry) ?? entry.object;
      if (parsed.size < PARSED_MAX) parsed.set(entry, object);
      return object;
    };
  }
}
