/** Deletes a node's ResourceSlices of one driver, so that no pod is given devices that nothing can prepare. */
import type { ActorContext } from '../../runtime/actor/actor.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import { StatusError } from '../../schemas/errors.js';
import { RESOURCE_SLICES } from '../../schemas/kinds/devices/claims-of-pod.js';

/** Idempotent. */
export async function removeSlices(
  { client, name }: Pick<ActorContext, 'client' | 'name'>,
  caches: Pick<ResourceCaches, 'of'>,
  driver: string,
): Promise<void> {
  const cache = await caches.of(RESOURCE_SLICES);
  await cache.fresh();
  const own = [...cache.list()].filter(
    ({ fields }) => fields?.['spec.nodeName'] === name && fields['spec.driver'] === driver,
  );
  for (const { key, uid } of own) {
    await client.delete(RESOURCE_SLICES, key, { preconditions: { uid } }).catch((error: unknown) => {
      if (!(error instanceof StatusError) || (error.code !== 404 && error.code !== 409)) throw error;
    });
  }
}
