/**
 * Reports why pods are waiting while some pools do not answer. Pods that fit none of the other nodes cannot be declared
 * unschedulable then, so they stay in the auction.
 */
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

/** Combines the reasons of the pools that answered with the number of nodes in the silent pools. */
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
  /** Pod UID → monotonic time at which the pod began to wait. */
  readonly #since = new Map<string, number>();

  constructor(
    private readonly clock: Pick<Clock, 'monotonic'>,
    private readonly statusWriter: Pick<PodStatusWriter, 'waiting'>,
  ) {}

  /** `forMs` is how long these pods have already waited for an answer. */
  report(pods: readonly UnboundPod[], poolBids: readonly PoolBid[], silent: readonly Pool[], forMs = 0): void {
    const nowMs = this.clock.monotonic();
    if (this.#since.size > PODS_MAX) this.#since.clear();
    let message: string | undefined;
    for (const pod of pods) {
      const sinceMs = this.#since.get(pod.uid) ?? nowMs - forMs;
      this.#since.set(pod.uid, sinceMs);
      if (nowMs - sinceMs < LATE_MS) continue; // A short silence, such as during an assignment, is not worth reporting.
      message ??= declineMessage(partialDecline(poolBids, silent), '');
      this.statusWriter.waiting(pod, message);
    }
  }

  /** Call when all pools have answered. */
  clear(): void {
    if (this.#since.size > 0) this.#since.clear();
  }
}
