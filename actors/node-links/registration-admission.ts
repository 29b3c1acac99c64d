/**
 * Bounds the registrations and resumed sessions that one host works on. Without a bound, thousands of agents that
 * reconnect together would keep the host too busy to renew its lease.
 */
import type { Clock } from '../../runtime/process/clock.js';
import { TooManyRequestsError } from '../../schemas/errors.js';

/** Enough for their commits to share batches. */
const ACTIVE_MAX = 64;
/** A queue of this length drains well within an agent's request budget. */
const WAITING_MAX = 192;
/** Allows for retries that overlap, but keeps one node from filling the queue. */
const PER_NODE_MAX = 4;
/** Rejected agents are scheduled to return this far apart, which is 200 per second. */
const RETRY_SPACING_MS = 5;
/** Below the default grace period, so that the retries alone keep a waiting node Ready. */
const RETRY_AFTER_MAX_MS = 12_000;

export class RegistrationAdmission {
  #active = 0;
  readonly #waiting: (() => void)[] = [];
  readonly #countByNode = new Map<string, number>();
  /** The monotonic time at which the most recently rejected agent should return. */
  #lastRetryMs = Number.NEGATIVE_INFINITY;

  constructor(private readonly clock: Clock) {}

  /** Runs `work` when its turn comes. Throws TooManyRequestsError, with the time to retry, if the queue is full. */
  async admit<T>(node: string, work: () => Promise<T>): Promise<T> {
    const count = this.#countByNode.get(node) ?? 0;
    if (count >= PER_NODE_MAX)
      throw new TooManyRequestsError(`failed to register node ${node}: its earlier registrations are still running`);
    if (this.#waiting.length >= WAITING_MAX)
      throw new TooManyRequestsError(
        `failed to register node ${node}: too many nodes are registering; the agent will retry`,
        this.#scheduleRetry(),
      );
    this.#countByNode.set(node, count + 1);
    if (this.#active < ACTIVE_MAX) this.#active++;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      return await work();
    } finally {
      this.#release(node);
    }
  }

  #release(node: string): void {
    const left = this.#countByNode.get(node)! - 1;
    if (left > 0) this.#countByNode.set(node, left);
    else this.#countByNode.delete(node);
    const next = this.#waiting.shift();
    if (next) next();
    else this.#active--;
  }

  /** Returns the delay in seconds. */
  #scheduleRetry(): number {
    const now = this.clock.monotonic();
    this.#lastRetryMs = Math.min(Math.max(this.#lastRetryMs, now) + RETRY_SPACING_MS, now + RETRY_AFTER_MAX_MS);
    return Math.ceil((this.#lastRetryMs - now) / 1_000);
  }
}
