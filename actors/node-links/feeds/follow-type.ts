/** Follows the objects of a built-in type, or of a custom type whose CRD may not exist yet. */
import type { CacheEntry, ResourceCache, ResourceCaches } from '../../../runtime/views/resource-cache.js';
import { customResourceDefinition } from '../../../schemas/custom/custom-resource-definition.js';
import type { NodeFeed } from '../../../schemas/messages/node-link-feeds.js';

/** An undefined entry means that the object was deleted. */
export type ChangedEntries = ReadonlyMap<string, CacheEntry | undefined>;

/** Calls `listener` with all existing objects, then with each batch of changes. Rejects if the store is unavailable. */
export async function followType(
  caches: ResourceCaches,
  { type, isCustom }: Pick<NodeFeed<unknown>, 'type' | 'isCustom'>,
  listener: (entries: ChangedEntries) => void,
): Promise<void> {
  let followed: ResourceCache | undefined;
  const follow = (cache: ResourceCache | undefined) => {
    if (!cache || cache === followed) return;
    followed = cache;
    listener(new Map(cache.list().map((entry) => [entry.key, entry])));
    cache.subscribe((changes) => {
      const entries = new Map<string, CacheEntry | undefined>();
      for (const { kind, key, entry } of changes) if (entry) entries.set(key, kind === 'deleted' ? undefined : entry);
      listener(entries);
    });
  };
  if (!isCustom) return follow(await caches.of(type));
  // Retried on each change of the definition, because the type is served only shortly after it is created.
  const followDefined = async () => follow(await caches.of(type).catch(() => undefined));
  const definitions = await caches.of(customResourceDefinition.type);
  definitions.subscribe((changes) => {
    if (changes.some(({ key }) => key === type)) void followDefined();
  });
  if (definitions.get(type)) await followDefined();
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
