/** Waits for a state of the objects of one type. */
import type { ResourceCache } from '../../../runtime/views/resource-cache.js';

/** Counted from the last change, so that it does not depend on the number of objects. */
const SILENCE_MAX_MS = 60_000;

/** Resolves once `isReached` returns true. Rejects if that throws, or if nothing changes for a minute. */
export async function untilCached(cache: ResourceCache, what: string, isReached: () => boolean): Promise<void> {
  let changed = Promise.withResolvers<void>();
  const unsubscribe = cache.subscribe(() => {
    silence.refresh();
    changed.resolve();
  });
  const silence = setTimeout(() => changed.reject(new Error(`timed out waiting for ${what}`)), SILENCE_MAX_MS);
  try {
    while (!isReached()) {
      await changed.promise;
      changed = Promise.withResolvers();
    }
  } finally {
    clearTimeout(silence);
    unsubscribe();
  }
}
