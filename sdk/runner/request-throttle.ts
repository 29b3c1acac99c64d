/** Limits an operator's requests, so that one that loops cannot saturate the API server. */
import { type Clock, sleep } from '../../runtime/process/clock.js';

/** 50 requests a second, after a burst of 100. */
const INTERVAL_MS = 20;
const BURST = 100;

export class RequestThrottle {
  #nextMs = Number.NEGATIVE_INFINITY;

  constructor(private readonly clock: Clock) {}

  /**
   * Returns a function that one run awaits before each request. A run reserves one slot at a time, so one that starts
   * thousands of requests at once neither starves the others nor leaves reservations behind when it is aborted.
   */
  lane(signal: AbortSignal): () => Promise<void> {
    let last = Promise.resolve();
    return () => (last = last.then(() => this.#wait(signal)));
  }

  async #wait(signal: AbortSignal): Promise<void> {
    const nowMs = this.clock.monotonic();
    this.#nextMs = Math.max(this.#nextMs, nowMs - BURST * INTERVAL_MS) + INTERVAL_MS;
    if (this.#nextMs > nowMs) await sleep(this.clock, this.#nextMs - nowMs);
    signal.throwIfAborted();
  }
}
