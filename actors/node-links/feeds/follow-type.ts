/** Follows the objects of a built-in type, or of a custom type whose CRD may not exist yet. */
import type { CacheEntry, ResourceCache, ResourceCaches } from '../../../runtime/views/resource-cache.js';
import type { NodeFeed } from '../../../schemas/messages/node-link-feeds.js';
import { CRD_TYPE } from '../../../schemas/custom/definition.js';

/** An undefined entry means that the object was deleted. */
export type ChangedEntries = ReadonlyMap<string, CacheEntry | undefined>;

interface FollowedType {
  /** Returns undefined while the type is not served. Tries again to follow the type if that has failed. */
  cache(): Promise<ResourceCache | undefined>;
}

/** Calls `listener` with all existing objects, then with each batch of changes. Rejects if the store is unavailable. */
export async function followType(
  caches: ResourceCaches,
  { type, isCustom }: Pick<NodeFeed<unknown>, 'type' | 'isCustom'>,
  listener: (entries: ChangedEntries) => void,
): Promise<FollowedType> {
  let followed: ResourceCache | undefined;
  const follow = (cache: ResourceCache | undefined) => {
    if (!cache || cache === followed) return cache;
    // A CRD that is created again has a new cache.
    const initial = new Map<string, CacheEntry | undefined>(followed?.list().map(({ key }) => [key, undefined]));
    for (const entry of cache.list()) initial.set(entry.key, entry);
    followed = cache;
    listener(initial);
    cache.subscribe((changes) => {
      const entries = new Map<string, CacheEntry | undefined>();
      for (const { kind, key, entry } of changes) if (entry) entries.set(key, kind === 'deleted' ? undefined : entry);
      listener(entries);
    });
    return cache;
  };
  if (!isCustom) {
    follow(await caches.of(type));
    return { cache: async () => followed };
  }
  // Retried on each change of the definition, because the type is served only shortly after it is created.
  const followDefined = async () => follow(await caches.of(type).catch(() => undefined));
  const definitions = await caches.of(CRD_TYPE);
  definitions.subscribe((changes) => {
    if (changes.some(({ key }) => key === type)) void followDefined();
  });
  const cache = async () => definitions.get(type) && followDefined();
  await cache();
  return { cache };
}

/** Returns a function that runs `load` once. After a rejection, the next call tries again. */
export function loadOnce<Loaded>(load: () => Promise<Loaded>): () => Promise<Loaded> {
  let loading: Promise<Loaded> | undefined;
  return () =>
    (loading ??= load().catch((error: unknown) => {
      loading = undefined;
      throw error;
    }));
}
