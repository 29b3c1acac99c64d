/** Tokens are good while what they are bound to is there. */
import { SecretTokenUse } from '../../gateway/access/secret-token-use.js';
import type { StillThere } from '../../gateway/access/service-account-tokens.js';
import type { CacheEntry } from '../../runtime/views/resource-cache.js';
import { TypeCaches } from '../../runtime/views/type-caches.js';
import { keyOf } from '../../schemas/meta/object.js';
import type { Wiring } from '../wiring/wiring.js';

/** What finalizers keep counts as gone so long after the time of its deletion. */
const LEEWAY_MS = 60_000;

/** Until when an object counts; by its entry, since each request of a token asks. */
const ends = new WeakMap<CacheEntry, number>();

function endMs(entry: CacheEntry): number {
  const known = ends.get(entry);
  if (known !== undefined) return known;
  const { deletionTimestamp } = entry.object.metadata;
  const end = deletionTimestamp ? Date.parse(deletionTimestamp) + LEEWAY_MS : Number.POSITIVE_INFINITY;
  ends.set(entry, end);
  return end;
}

export function boundObjects(wiring: Wiring): StillThere {
  const caches = wiring.get(TypeCaches);
  const { clock } = wiring.ports;
  const use = new SecretTokenUse(wiring.clientFor('gateway'), clock);
  return async (type, namespace, name, uid) => {
    const entry = (await caches.of(type)).get(keyOf(namespace, name));
    if (entry?.uid !== uid || clock.now() > endMs(entry)) return false;
    return type !== 'secrets' || use.allows(entry);
  };
}
