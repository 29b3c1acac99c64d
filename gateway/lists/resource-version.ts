/** Implements the `resourceVersion` parameter of reads. */
import { BadRequestError, GoneError, TimeoutError } from '../../schemas/errors.js';
import { decodeResourceVersion, type ResourceVersion } from '../../schemas/meta/resource-version.js';
import type { ResourceCache } from '../../runtime/views/resource-cache.js';

/** How long a read waits for a version that this gateway has not seen yet, as in Kubernetes. */
const VERSION_WAIT_MS = 3000;

export const TOO_OLD = 'The resourceVersion for the provided list is too old.';

/** Kubernetes' message for a malformed resourceVersion. */
export function malformedVersionMessage(text: string): string {
  const shown = JSON.stringify(text);
  return `resourceVersion: Invalid value: ${shown}: strconv.ParseUint: parsing ${shown}: invalid syntax`;
}

/** A 504 with the cause that makes client-go relist. */
function tooLarge(requested: string, current: string): TimeoutError {
  return new TimeoutError(`Too large resource version: ${requested}, current: ${current}`, {
    causes: [{ reason: 'ResourceVersionTooLarge', message: 'Too large resource version' }],
    retryAfterSeconds: 1,
  });
}

/**
 * Resolves once the cache has the version. Throws BadRequestError, GoneError for a version that the store has lost, or
 * TimeoutError after 3 s.
 */
export async function waitForKnown(cache: ResourceCache, text: string): Promise<ResourceVersion> {
  const version = decodeResourceVersion(text);
  if (!version) throw new BadRequestError(malformedVersionMessage(text));
  const isAhead =
    version.storeGeneration > cache.storeGeneration ||
    (version.storeGeneration === cache.storeGeneration && version.revision > cache.revision);
  if (isAhead) {
    // The client has seen this revision, so the store has it, even if its event has not arrived here.
    cache.fresh().catch(() => {});
    const reached = await cache.reached(version.revision, VERSION_WAIT_MS, version.storeGeneration);
    if (!reached) throw tooLarge(text, cache.resourceVersion);
  }
  if (!cache.isKnown(version.storeGeneration, version.revision))
    throw new GoneError(`too old resource version: ${text} (${cache.resourceVersion})`);
  return version;
}

/**
 * For "not older than" reads: '' waits for the latest version, '0' does not wait, and a number waits for that version.
 */
export function waitForVersion(cache: ResourceCache, text: string): Promise<unknown> | undefined {
  if (text === '0' || (text === '' && cache.isAlwaysFresh)) return undefined;
  return text === '' ? cache.fresh() : waitForKnown(cache, text);
}
