/** The timers of one workload. They may be lost at any time, which only delays or repeats an auction. */
import type { Clock } from '../../../../runtime/process/clock.js';
import { backOffMs } from '../../../../schemas/back-off.js';

const RETRY_FIRST_MS = 250;
const RETRY_MAX_MS = 30_000;
/** Leaves the member time to preempt pods or add a node. */
const UNSCHEDULABLE_MS = 60_000;

export class WorkloadMemory {
  /** The delay of the next reconcile, as the current one has requested it. */
  recheckMs = Infinity;
  #auction = { inputs: '', retries: 0, notBeforeMs: 0 };
  #unschedulableSinceMs = new Map<string, number>();

  constructor(private readonly clock: Clock) {}

  recheckAfter(ms: number): void {
    this.recheckMs = Math.min(this.recheckMs, Math.max(1, ms));
  }

  /** An auction with the same inputs as the previous one waits for its backoff. Either way, it is checked again. */
  mayHoldAuction(inputs: string): boolean {
    const nowMs = this.clock.monotonic();
    const isRetry = inputs === this.#auction.inputs;
    const isDue = !isRetry || nowMs >= this.#auction.notBeforeMs;
    if (isDue) {
      const retries = isRetry ? this.#auction.retries + 1 : 0;
      this.#auction = { inputs, retries, notBeforeMs: nowMs + backOffMs(retries, RETRY_FIRST_MS, RETRY_MAX_MS) };
    }
    this.recheckAfter(this.#auction.notBeforeMs - nowMs);
    return isDue;
  }

  /** How often the latest auction has been repeated with the same inputs. */
  get retries(): number {
    return this.#auction.retries;
  }

  /** Call when no auction is needed, so that the next one starts at once. */
  resetBackOff(): void {
    this.#auction = { inputs: '', retries: 0, notBeforeMs: 0 };
  }

  /** Takes the members that have unschedulable replicas now, and returns those that have had them for long enough. */
  stuckMembers(names: readonly string[]): readonly string[] {
    const nowMs = this.clock.monotonic();
    this.#unschedulableSinceMs = new Map(names.map((name) => [name, this.#unschedulableSinceMs.get(name) ?? nowMs]));
    return names.filter((name) => {
      const leftMs = this.#unschedulableSinceMs.get(name)! + UNSCHEDULABLE_MS - nowMs;
      if (leftMs > 0) this.recheckAfter(leftMs);
      return leftMs <= 0;
    });
  }
}
