/** Computes the parts of a node link's report that follow from stored objects, and so survive a host's restart. */
import type { ActorContext } from '../../runtime/actor/actor.js';
import type { Pod } from '../../schemas/meta/object.js';
import { isTerminalPhase } from '../../schemas/meta/pod-phase.js';
import { formatTime, parseTime } from '../../schemas/meta/time.js';
import { readLease } from './node-lease.js';

/** Whether the pod has a change that its agent has not confirmed, by a status report or by removing the pod. */
export function isAwaitingAgent({ metadata, status }: Pod): boolean {
  if (isTerminalPhase(status?.phase)) return false;
  return metadata.deletionTimestamp !== undefined || status?.observedGeneration !== metadata.generation;
}

/** `lastSeenMs` is monotonic. If this host has never heard from the node, the last renewal of its Lease is used. */
export async function findLastContact(self: ActorContext, lastSeenMs: number | undefined): Promise<string | undefined> {
  const { client, clock, name } = self;
  if (lastSeenMs !== undefined) return formatTime(clock.now() - (clock.monotonic() - lastSeenMs));
  const renewTime = (await readLease(client, name))?.spec?.renewTime;
  return renewTime ? formatTime(parseTime(renewTime)) : undefined;
}
