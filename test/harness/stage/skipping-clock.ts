/** A virtual clock for code that waits for one thing at a time: each timer moves the time, and fires at once. */
import type { Clock, Timer } from '../../../runtime/process/clock.js';

export class SkippingClock implements Clock {
  readonly pauses: number[] = [];
  #elapsedMs = 0;

  now(): number {
    return this.#elapsedMs;
  }

  monotonic(): number {
    return this.#elapsedMs;
  }

  after(ms: number, fn: () => void): Timer {
    this.pauses.push(ms);
    this.#elapsedMs += ms;
    const timer = setImmediate(fn);
    return { cancel: () => clearImmediate(timer) };
  }
}
