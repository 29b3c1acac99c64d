/**
 * A process's clock on which hours can be skipped. Simulating them would mean simulating every heartbeat and every
 * renewal of a Lease, so only the wall clock and long timers are advanced.
 */
import type { Clock, Timer } from '../../../runtime/process/clock.js';

/** Longer than a Lease lasts, so that skipping time causes no change of leader. */
const LONG_TIMER_MS = 20_000;

interface LongTimer {
  readonly fn: () => void;
  dueMs: number;
  timer: Timer;
}

export class SkippableClock implements Clock {
  /** The monotonic clock leaves this out, because a leader would otherwise consider its Lease expired. */
  skippedMs = 0;
  readonly #long = new Set<LongTimer>();

  constructor(private readonly clock: Clock) {}

  now(): number {
    return Math.floor(this.clock.now());
  }

  monotonic(): number {
    return this.clock.monotonic();
  }

  after(ms: number, fn: () => void): Timer {
    if (ms < LONG_TIMER_MS) return this.clock.after(ms, fn);
    const fire = () => {
      this.#long.delete(long);
      fn();
    };
    const long: LongTimer = { fn: fire, dueMs: this.monotonic() + ms, timer: this.clock.after(ms, fire) };
    this.#long.add(long);
    return {
      cancel: () => {
        this.#long.delete(long);
        long.timer.cancel();
      },
    };
  }

  skip(ms: number): void {
    this.skippedMs += ms;
    for (const long of [...this.#long].sort((a, b) => a.dueMs - b.dueMs)) {
      long.timer.cancel();
      long.dueMs -= ms;
      long.timer = this.clock.after(long.dueMs - this.monotonic(), long.fn);
    }
  }
}
