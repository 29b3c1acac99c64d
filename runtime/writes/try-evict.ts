/** Evicts a pod as the Eviction API does, subject to disruption budgets. */
import { StatusError } from '../../schemas/errors.js';
import type { ObjectKey } from '../../schemas/meta/object.js';
import type { ResourceClient } from './resource-client.js';

const EVICTED = { reason: 'EvictionByEvictionAPI', message: 'Eviction API: evicting' };

/**
 * Returns false if the eviction was rejected, for example by a budget or because the pod was replaced; the caller may
 * retry later. Rejects if the outcome is unknown.
 */
export async function tryEvict(client: ResourceClient, key: ObjectKey, uid: string): Promise<boolean> {
  try {
    await client.evictWithinBudgets(key, { ...EVICTED, preconditions: { uid } });
    return true;
  } catch (error) {
    if (error instanceof StatusError && error.code < 500) return false;
    throw error;
  }
}
