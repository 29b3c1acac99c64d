/** Wraps an object that is not stored in a CacheEntry, so that the get and list code can encode it. */
import type { CacheEntry } from '../../runtime/views/resource-cache.js';
import { type KubeObject, keyOfObject } from '../../schemas/meta/object.js';

export function unstoredEntry(object: KubeObject): CacheEntry {
  const { name, namespace, labels } = object.metadata;
  const key = keyOfObject(object);
  const unversioned = { uid: '', storeGeneration: 0, revision: 0, resourceVersion: '' };
  const bytes = Buffer.from(JSON.stringify(object));
  return {
    key,
    namespace,
    name,
    labels,
    fields: undefined,
    ...unversioned,
    bytes,
    ties: { ...object.metadata, key },
    object,
  };
}
