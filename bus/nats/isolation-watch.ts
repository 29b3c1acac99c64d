/** Moves an agent to another NATS server if its own has no route to the host that serves it. */
import type { BusClock } from '../ports.js';

/** Longer than a takeover, and short enough that the node stays Ready. */
const PATIENCE_FIRST_MS = 12_000;
/** While all hosts are down, every server looks isolated, so the moves become rare. */
const PATIENCE_MAX_MS = 600_000;
const FAILURES_MIN = 3;

export class IsolationWatch {
  #failures = 0;
  #hasReply = true;
  #sinceMs = 0;
  #patienceMs = PATIENCE_FIRST_MS;

  constructor(
    private readonly clock: Pick<BusClock, 'monotonic'>,
    private readonly changeServer: () => void,
  ) {}

  recordReply(): void {
    this.#hasReply = true;
  }

  /** Call when a request has no subscriber, or times out. A server takes minutes to notice a route that drops packets. */
  recordFailure(): void {
    const nowMs = this.clock.monotonic();
    if (this.#hasReply) this.#restart(nowMs, PATIENCE_FIRST_MS);
    this.#hasReply = false;
    if (++this.#failures < FAILURES_MIN || nowMs - this.#sinceMs < this.#patienceMs) return;
    this.#restart(nowMs, Math.min(2 * this.#patienceMs, PATIENCE_MAX_MS));
    this.changeServer();
  }

  #restart(nowMs: number, patienceMs: number): void {
    this.#failures = 0;
    this.#sinceMs = nowMs;
    this.#patienceMs = patienceMs;
  }
}
