/**
 * The times in which this process was starved or suspended. Its proxy then answers no request, so the operator's silence
 * says nothing. Pure.
 */

/** A wait that ends later than this is a stall. */
const LATE_MS = 200;

export class Stalls {
  readonly #stalls: { readonly startMs: number; readonly endMs: number }[] = [];

  /** Records a wait that was to end at `dueMs`. */
  record(dueMs: number, endMs: number): void {
    if (endMs > dueMs + LATE_MS) this.#stalls.push({ startMs: dueMs, endMs });
  }

  /** Returns the time from `fromMs` until `nowMs`, without the stalls. It is negative if `fromMs` lies ahead. */
  runningMs(fromMs: number, nowMs: number): number {
    const overlaps = this.#stalls.map(({ startMs, endMs }) => Math.max(0, endMs - Math.max(startMs, fromMs)));
    return overlaps.reduce((left, overlap) => left - overlap, nowMs - fromMs);
  }
}
