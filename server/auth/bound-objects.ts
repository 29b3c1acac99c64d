/** A bound service account token is valid only while the object that it is bound to exists. */
import { SecretTokenUse } from '../../gateway/access/secret-token-use.js';
import type { StillThere } from '../../gateway/access/service-account-tokens.js';
import type { CacheEntry } from '../../runtime/views/resource-cache.js';
import { TypeCaches } from '../../runtime/views/type-caches.js';
import { keyOf } from '../../schemas/meta/object.js';
import type { Wiring } from '../wiring/wiring.js';

/** An object held by finalizers counts as deleted this long after its deletionTimestamp. */
const LEEWAY_MS = 60_000;

/** When each object stops validating tokens. Cached by entry, because every request with a token checks it. */
const expiries = new WeakMap<CacheEntry, number>();

function expiryMs(entry: CacheEntry): number {
  const known = expiries.get(entry);
  if (known !== undefined) return known;
  const { deletionTimestamp } = entry.object.metadata;
  const end = deletionTimestamp ? Date.parse(deletionTimestamp) + LEEWAY_MS : Number.POSITIVE_INFINITY;
  expiries.set(entry, end);
  return end;
}

export function createBoundObjectCheck(wiring: Wiring): StillThere {
  const caches = wiring.get(TypeCaches);
  const { clock } = wiring.ports;
  const use = new SecretTokenUse(wiring.clientFor('gateway'), clock);
  return async (type, namespace, name, uid) => {
    const entry = (await caches.of(type)).get(keyOf(namespace, name));
    if (entry?.uid !== uid || clock.now() > expiryMs(entry)) return false;
    return type !== 'secrets' || use.allows(entry);
  };
}
