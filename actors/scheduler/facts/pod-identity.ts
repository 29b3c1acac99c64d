/** Interns a pod's namespace and labels, so that selector results can be cached for all pods that share them. */
import { TextCache } from '../../../schemas/meta/text-cache.js';
import type { Pod } from '../../../schemas/meta/object.js';
import type { PodIdentity } from '../../../schemas/messages/auction.js';

const IDENTITIES_MAX = 16_384;
const NO_LABELS = Object.freeze({});
const known = new TextCache<PodIdentity>(IDENTITIES_MAX);

/**
 * Returns the same object for equal namespace and labels, until the cache fills and is cleared. There is no per-pod
 * cache, because inserting into a WeakMap costs more than building the key.
 */
export function podIdentityOf({ metadata }: Pod): PodIdentity {
  const { namespace = '', labels = NO_LABELS } = metadata;
  const key = `${namespace} ${JSON.stringify(labels)}`;
  let identity = known.get(key);
  if (!identity) {
    identity = { namespace, labels };
    known.set(key, identity);
  }
  return identity;
}
