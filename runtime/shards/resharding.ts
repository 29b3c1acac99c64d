/**
 * Changes the number of shards of a resource type (docs/concepts/protocol.md, Shard counts). A guard of the type records
 * the count under which it may be served, and a host reads it after each claim. Every step can be repeated, so a later
 * claimant completes a change that a crash interrupted.
 */
import { slotsOf } from '../snapshots/slots.js';
import { formatToken, type OwnerToken, type SnapshotStore } from '../snapshots/snapshot-store.js';
import { SHARDS_MAX } from './shard-layout.js';

/** Absent while the type has never been resharded. */
export const SHARDS_GUARD = 'shards';

export const ALL_SLOTS: readonly number[] = Array.from({ length: SHARDS_MAX }, (_, slot) => slot);

/** Whether shards that were claimed before this call may be served as `count` shards. */
export async function hasShardCount(store: SnapshotStore, type: string, count: number): Promise<boolean> {
  return ((await store.guard(type, SHARDS_GUARD)) ?? String(slotsOf(type))) === String(count);
}

/**
 * Records a new count and fences every earlier owner. The caller's claim identifies the attempt, and is void afterwards.
 * If the change is overtaken by another one, it has no effect.
 */
export async function reshard(
  store: SnapshotStore,
  type: string,
  count: number,
  [slot, token]: readonly [number, OwnerToken],
): Promise<void> {
  const guard = (value: string) => new Map([[SHARDS_GUARD, value]]);
  const changing = guard(`changing ${slot} ${formatToken(token)}`);
  // From here on, no claim is served. The claims from before are replaced next.
  await store.setGuards(type, changing);
  const fenced = await store.claim(type, ALL_SLOTS, token.incarnation);
  if (fenced.size === ALL_SLOTS.length) await store.swapGuards(type, guard(String(count)), changing);
  await store.release(type, ALL_SLOTS, token.incarnation);
}
