/** Tracks how long named values have been unchanged, by the observer's monotonic clock. */
import type { Clock } from '../../runtime/process/clock.js';

export class AgeTracker {
  readonly #seen = new Map<string, { readonly value: string; readonly atMs: number }>();

  constructor(private readonly clock: Clock) {}

  /** Milliseconds since this value was first seen without another value in between. */
  changed(name: string, value: string): number {
    const seen = this.#seen.get(name);
    if (seen?.value === value) return this.clock.monotonic() - seen.atMs;
    this.#seen.set(name, { value, atMs: this.clock.monotonic() });
    return 0;
  }

  renew(name: string): void {
    this.#seen.set(name, { value: '', atMs: this.clock.monotonic() });
  }

  forget(name: string): void {
    this.#seen.delete(name);
  }

  /** Milliseconds since `renew`; Infinity if it was never called, or after `forget`. */
  last(name: string): number {
    return this.clock.monotonic() - (this.#seen.get(name)?.atMs ?? Number.NEGATIVE_INFINITY);
  }
}
