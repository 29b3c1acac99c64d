/** While some pools don't answer, pods that found no place on the other nodes stay in the auction, since nothing is concluded. This writes into their status why they wait. */
import type { Decline } from '../../../schemas/messages/auction.js';
import type { Clock } from '../../../runtime/process/clock.js';
import type { UnboundPod } from '../facts/scheduling-views.js';
import type { PoolBid } from './bid-round.js';
import { declineMessage, mergeDeclines } from './decline-message.js';
import { LATE_MS } from './bid-deadline.js';
import type { Pool } from './pools.js';
import type { PodStatusWriter } from './pod-status-writer.js';

const NO_OWNER = 'node(s) were in a pool that has no owner at the moment';
const PODS_MAX = 10_000;

/** The reasons of the pools that answered, and the number of nodes in the others. */
function partialDecline(poolBids: readonly PoolBid[], silent: readonly Pool[]): Decline {
  const answered = mergeDeclines(poolBids.flatMap(({ bid }) => bid.decline ?? []));
  const silentNodes = silent.reduce((sum, { nodes }) => sum + nodes.size, 0);
  return {
    ...answered,
    nodes: answered.nodes + silentNodes,
    reasons: { ...answered.reasons, [NO_OWNER]: silentNodes },
  };
}

export class SilentPoolReporter {
  /** Pod uid → since when. */
  readonly #since = new Map<string, number>();

  constructor(
    private readonly clock: Pick<Clock, 'monotonic'>,
    private readonly statusWriter: Pick<PodStatusWriter, 'waiting'>,
  ) {}

  /** `forMs`: how long these pods have waited for an answer already. */
  report(pods: readonly UnboundPod[], poolBids: readonly PoolBid[], silent: readonly Pool[], forMs = 0): void {
    const nowMs = this.clock.monotonic();
    if (this.#since.size > PODS_MAX) this.#since.clear();
    let message: string | undefined;
    for (const pod of pods) {
      const sinceMs = this.#since.get(pod.uid) ?? nowMs - forMs;
      this.#since.set(pod.uid, sinceMs);
      if (nowMs - sinceMs < LATE_MS) continue; // A bidder that is just getting its nodes is not worth a message.
      message ??= declineMessage(partialDecline(poolBids, silent), '');
      this.statusWriter.waiting(pod, message);
    }
  }

  /** All pools answer. */
  clear(): void {
    if (this.#since.size > 0) this.#since.clear();
  }
}
