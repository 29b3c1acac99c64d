/**
 * Chooses how long a request waits for its reply before it is sent again. A fixed timeout would make every caller of a
 * slow host repeat its requests, and so multiply that host's load.
 */
import { ask as limits } from '../../schemas/limits.js';

/** The weight of the latest reply in the average, as in TCP. */
const SMOOTHING = 1 / 8;
const AVERAGES_PER_TIMEOUT = 4;

export class ReplyTimeout {
  #averageMs = 0;

  get ms(): number {
    return Math.min(Math.max(limits.firstAttemptMs, AVERAGES_PER_TIMEOUT * this.#averageMs), limits.attemptMaxMs);
  }

  /** Records the time from a request's first attempt to its reply. */
  record(latencyMs: number): void {
    this.#averageMs += SMOOTHING * (Math.min(latencyMs, limits.attemptMaxMs) - this.#averageMs);
  }
}
