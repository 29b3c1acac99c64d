/**
 * The times in which this process was starved or suspended. Its proxy then answers no request, so the operator's
 * silence says nothing. Pure.
 */

/** How often `tick` must be called. */
export const TICK_MS = 100;
/** A tick that comes later than this ends a stall. */
const LATE_MS = 200;

export class Stalls {
  readonly #stalls: { readonly startMs: number; readonly endMs: number }[] = [];
  #dueMs = Number.POSITIVE_INFINITY;

  tick(nowMs: number): void {
    if (nowMs > this.#dueMs + LATE_MS) this.#stalls.push({ startMs: this.#dueMs, endMs: nowMs });
    this.#dueMs = nowMs + TICK_MS;
  }

  /** Returns the time from `fromMs` until `nowMs`, without the stalls. It is negative if `fromMs` lies ahead. */
  runningMs(fromMs: number, nowMs: number): number {
    this.tick(nowMs);
    const overlaps = this.#stalls.map(({ startMs, endMs }) => Math.max(0, endMs - Math.max(startMs, fromMs)));
    return overlaps.reduce((left, overlap) => left - overlap, nowMs - fromMs);
  }
}
