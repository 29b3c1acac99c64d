/** Lets an actor write guards on another type, fenced by the actor's ownership of its own shard. */
import { ServiceUnavailableError } from '../../schemas/errors.js';
import { slotOf } from '../snapshots/slots.js';
import { formatToken, type SnapshotStore } from '../snapshots/snapshot-store.js';

export interface GuardOwner {
  readonly type: string;
  readonly name: string;
  /** The formatted fencing token from the actor's context. */
  readonly token: string;
}

/** Other hosts write the same guards only during a takeover, so repeated contention is unlikely. */
const triesMax = 4;

/**
 * Writes the guards if the actor still owns its shard. Idempotent. Throws ServiceUnavailableError if the actor has
 * moved.
 *
 * The owner and the guards have different hash tags in the store, so no script can access both. This function reads the
 * guards, then checks the owner, then writes the guards with compare-and-swap. It can never overwrite a successor's
 * guards, however long it is paused: a successor takes over after the owner check and writes its guards later still,
 * which makes the swap fail.
 */
export async function setGuardsIfOwner(
  store: Pick<SnapshotStore, 'owner' | 'guard' | 'swapGuards'>,
  { type, name, token }: GuardOwner,
  guarded: string,
  guards: ReadonlyMap<string, string | null>,
): Promise<void> {
  for (let i = 0; i < triesMax; i++) {
    const seen = new Map(
      await Promise.all([...guards.keys()].map(async (guard) => [guard, await store.guard(guarded, guard)] as const)),
    );
    const recorded = (await store.owner(type, slotOf(type, name))).token;
    if (!recorded || formatToken(recorded) !== token)
      throw new ServiceUnavailableError(`${type}/${name} has moved to another host`);
    if (await store.swapGuards(guarded, guards, seen)) return;
  }
  throw new ServiceUnavailableError(`the guards of ${type}/${name} were modified concurrently`);
}
