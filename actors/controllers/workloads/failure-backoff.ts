/**
 * Back-off for replacing failed pods. A pod that its node rejects fails at once, and would otherwise be created and
 * deleted as fast as the control plane allows.
 */
import { backOffMs } from '../../../schemas/back-off.js';

const FIRST_MS = 1_000;
const PLACES_MAX = 50_000;

interface Failures {
  /** UIDs of the most recently failed pods. */
  readonly pods: readonly string[];
  readonly count: number;
  readonly overAtMs: number;
}

/** Held in memory only, so a restarted controller retries each place once without waiting. */
export class FailureBackoff {
  /** Ordered by last failure, oldest first. */
  readonly #places = new Map<string, Failures>();

  constructor(private readonly maxMs: number) {}

  /**
   * Returns when the failed pods of a place may be deleted: at once the first time, then after 1 s, 2 s, 4 s and so on.
   * Pods that have failed together share one deadline.
   */
  overAtMs(slot: string, pods: readonly string[], nowMs: number): number {
    const last = this.#places.get(slot);
    if (last?.pods.some((pod) => pods.includes(pod))) return last.overAtMs;
    const isFirst = !last || nowMs > last.overAtMs + 2 * this.maxMs;
    const count = isFirst ? 0 : last.count + 1;
    const waitMs = backOffMs(count - 1, FIRST_MS, this.maxMs);
    const overAtMs = isFirst ? nowMs : Math.max(nowMs, last.overAtMs + waitMs);
    this.#remember(slot, { pods, count, overAtMs });
    return overAtMs;
  }

  #remember(slot: string, failures: Failures): void {
    this.#places.delete(slot);
    this.#places.set(slot, failures);
    const [oldest] = this.#places.keys();
    if (this.#places.size > PLACES_MAX && oldest !== undefined) this.#places.delete(oldest);
  }
}
