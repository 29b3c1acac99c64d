/** An eviction as the API's: a disruption budget may refuse it. */
import { StatusError } from '../../../schemas/errors.js';
import type { ObjectKey } from '../../../schemas/meta/object.js';
import type { ResourceClient } from '../../../runtime/admission/resource-client.js';

const EVICTED = { reason: 'EvictionByEvictionAPI', message: 'Eviction API: evicting' };

/** False where a budget doesn't allow it, or the pod is another by now. Whoever looks again later asks again. Rejects where the outcome is unknown. */
export async function tryEvict(client: ResourceClient, key: ObjectKey, uid: string): Promise<boolean> {
  try {
    await client.evictWithinBudgets(key, { ...EVICTED, preconditions: { uid } });
    return true;
  } catch (error) {
    if (error instanceof StatusError && error.code < 500) return false;
    throw error;
  }
}
