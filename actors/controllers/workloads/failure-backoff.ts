/**
 * Back-off for replacing failed pods. A pod that its node rejects fails at once, and would otherwise be created and
 * deleted as fast as the control plane allows.
 */
import { backOffMs } from '../../../schemas/back-off.js';

const FIRST_MS = 1_000;
const ENTRIES_MAX = 50_000;

interface Failures {
  /** UIDs of the most recently failed pods. */
  readonly pods: readonly string[];
  readonly count: number;
  readonly backoffUntilMs: number;
}

/** Held in memory only, so a restarted controller retries each place once without waiting. */
export class FailureBackoff {
  /** Ordered by last failure, oldest first. */
  readonly #failures = new Map<string, Failures>();

  constructor(private readonly maxMs: number) {}

  /**
   * Returns when the failed pods of a place may be deleted: at once the first time, then after 1 s, 2 s, 4 s and so on.
   * Pods that have failed together share one deadline.
   */
  backoffUntilMs(slot: string, pods: readonly string[], nowMs: number): number {
    const last = this.#failures.get(slot);
    if (last?.pods.some((pod) => pods.includes(pod))) return last.backoffUntilMs;
    const isFirst = !last || nowMs > last.backoffUntilMs + 2 * this.maxMs;
    const count = isFirst ? 0 : last.count + 1;
    const waitMs = backOffMs(count - 1, FIRST_MS, this.maxMs);
    const backoffUntilMs = isFirst ? nowMs : Math.max(nowMs, last.backoffUntilMs + waitMs);
    this.#remember(slot, { pods, count, backoffUntilMs });
    return backoffUntilMs;
  }

  #remember(slot: string, failures: Failures): void {
    this.#failures.delete(slot);
    this.#failures.set(slot, failures);
    const [oldest] = this.#failures.keys();
    if (this.#failures.size > ENTRIES_MAX && oldest !== undefined) this.#failures.delete(oldest);
  }
}
