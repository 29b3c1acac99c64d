/**
 * How long a change feed waits for a missing revision before it reads the change log. The log has every object whole,
 * so while one host is merely late, reading it would make all other hosts late too.
 */
import { feed as limits } from '../../schemas/limits.js';
import type { Clock } from '../process/clock.js';

/** Bounds how long a lost message delays watches. Consistent reads do not wait for gaps. */
const WAIT_MAX_MS = 1_000;
const REMEMBER_MS = 10_000;

export class GapWait {
  #missed: { readonly revision: number; readonly sinceMs: number } | undefined;
  #extendedMs = 0;
  #untilMs = Number.NEGATIVE_INFINITY;

  constructor(private readonly clock: Pick<Clock, 'monotonic'>) {}

  get ms(): number {
    return this.clock.monotonic() < this.#untilMs ? this.#extendedMs : limits.gapMs;
  }

  /** Call when the wait for a revision has ended without it. */
  giveUp(revision: number): void {
    this.#missed = { revision, sinceMs: this.clock.monotonic() - this.ms };
  }

  /** Call for each revision that the bus delivers. */
  noteArrival(revision: number): void {
    if (revision !== this.#missed?.revision) return;
    const nowMs = this.clock.monotonic();
    this.#extendedMs = Math.min(2 * (nowMs - this.#missed.sinceMs), WAIT_MAX_MS);
    this.#untilMs = nowMs + REMEMBER_MS;
    this.#missed = undefined;
  }
}
