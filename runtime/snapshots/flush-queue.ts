/**
 * The simulated disk of the memory store. Each write becomes durable after its delay, but never before earlier writes.
 */
import type { Clock, Timer } from '../process/clock.js';
import type { Turn } from '../process/turn.js';

interface Pending {
  readonly dueMs: number;
  readonly flushed: () => void;
}

export class FlushQueue {
  #pending: Pending[] = [];
  readonly #timers = new Set<Timer>();
  #epoch = 0;

  constructor(
    private readonly clock: Clock,
    private readonly turn: Turn,
  ) {}

  /** Calls `flushed` once this write and all earlier ones are durable, unless a crash occurs first. */
  add(afterMs: number, flushed: () => void): void {
    this.#pending.push({ dueMs: this.clock.monotonic() + afterMs, flushed });
    const epoch = this.#epoch;
    if (afterMs <= 0) {
      this.turn.afterThisTurn(() => this.#drain(epoch));
      return;
    }
    const timer = this.clock.after(afterMs, () => {
      this.#timers.delete(timer);
      this.#drain(epoch);
    });
    this.#timers.add(timer);
  }

  #drain(epoch: number): void {
    if (epoch !== this.#epoch) return;
    const nowMs = this.clock.monotonic();
    while (this.#pending[0] && this.#pending[0].dueMs <= nowMs) this.#pending.shift()?.flushed();
  }

  /** Makes all pending writes durable immediately, as in a clean shutdown. */
  flushNow(): void {
    const pending = this.#pending;
    this.#reset();
    for (const { flushed } of pending) flushed();
  }

  /** Discards the pending writes without calling their callbacks, and returns how many there were. */
  crash(): number {
    const lost = this.#pending.length;
    this.#reset();
    return lost;
  }

  #reset(): void {
    this.#epoch++;
    this.#pending = [];
    for (const timer of this.#timers) timer.cancel();
    this.#timers.clear();
  }
}
