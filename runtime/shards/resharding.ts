/**
 * Changes how a resource type is divided into shards (docs/concepts/protocol.md, Shard counts). A guard of the type
 * records the division under which it may be served, and a host reads it after each claim. Every step can be repeated,
 * so a later claimant completes a change that a crash interrupted.
 */
import { slotsOf } from '../snapshots/slots.js';
import { formatToken, type OwnerToken, type SnapshotStore } from '../snapshots/snapshot-store.js';
import { SHARDS_MAX } from './shard-layout.js';

/** Absent while the type has never been resharded. */
export const SHARDS_GUARD = 'shards';

export const ALL_SLOTS: readonly number[] = Array.from({ length: SHARDS_MAX }, (_, slot) => slot);

/** Whether shards that were claimed before this call may be served under `division` (Placement.divisionOf). */
export async function hasDivision(store: SnapshotStore, type: string, division: string): Promise<boolean> {
  return ((await store.guard(type, SHARDS_GUARD)) ?? String(slotsOf(type))) === division;
}

/**
 * Records a new division and fences every earlier owner. The caller's claim identifies the attempt, and is void afterwards.
 * If the change is overtaken by another one, it has no effect.
 */
export async function reshard(
  store: SnapshotStore,
  type: string,
  division: string,
  [slot, token]: readonly [number, OwnerToken],
): Promise<void> {
  const guard = (value: string) => new Map([[SHARDS_GUARD, value]]);
  const changing = guard(`changing ${slot} ${formatToken(token)}`);
  // From here on, no claim is served. The claims from before are replaced next.
  await store.setGuards(type, changing);
  const fenced = await store.claim(type, ALL_SLOTS, token.incarnation);
  if (fenced.size === ALL_SLOTS.length) await store.swapGuards(type, guard(division), changing);
  await store.release(type, ALL_SLOTS, token.incarnation);
}
