/** Applies the allocations that an originator makes before a write, because a resource actor sends no requests. */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { Allocation, Guard } from '../../schemas/messages/resource.js';
import type { KubeObject } from '../../schemas/meta/object.js';

const PREFIX = 'closed/reservation/';

export const RESERVATION_LOST =
  'the addresses or ports reserved for it have been released in the meantime; please try again';

/**
 * Applies the allocation to `next` in place, if it was made for this exact change. Returns false if a required
 * allocation is missing.
 */
export function isAllocated(
  next: KubeObject,
  previous: KubeObject | undefined,
  allocation: Allocation | undefined,
  definition: KindDefinition,
): boolean {
  if (!definition.needsAllocation?.(next, previous)) return true;
  if (allocation?.basis !== (previous?.metadata.resourceVersion ?? '')) return false;
  next['spec'] = allocation.spec;
  return true;
}

/**
 * Returns `guards` plus one guard per reservation. Releasing a reservation closes its guard first, so that no write
 * that relies on it can commit.
 */
export function withReservations(
  allocation: Allocation | undefined,
  guards?: readonly Guard[],
): readonly Guard[] | undefined {
  if (!allocation) return guards;
  return [...(guards ?? []), ...allocation.reservations.map((uid) => ({ name: PREFIX + uid, value: null }))];
}

export const isReservationGuard = ({ name }: Guard): boolean => name.startsWith(PREFIX);
