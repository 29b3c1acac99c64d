/**
 * Limits how many requests start per event loop turn. A socket may deliver a hundred at once. If all started in one
 * turn, none would be committed until the last was decoded, and server and clients would alternate instead of working
 * in parallel.
 */
/** Measured: throughput is lower with 8, 32 or 64. */
const STARTS_PER_TURN_MAX = 16;

export class PacedStarts {
  readonly #waiting: (() => void)[] = [];
  #started = 0;
  #scheduled = false;

  /** Calls `start` now or in a later turn, in FIFO order. */
  begin(start: () => void): void {
    if (this.#started < STARTS_PER_TURN_MAX && this.#waiting.length === 0) {
      this.#started++;
      this.#schedule();
      start();
    } else this.#waiting.push(start);
  }

  #schedule(): void {
    if (this.#scheduled) return;
    this.#scheduled = true;
    setImmediate(() => this.#nextTurn());
  }

  #nextTurn(): void {
    this.#scheduled = false;
    const starts = this.#waiting.splice(0, STARTS_PER_TURN_MAX);
    this.#started = starts.length;
    if (starts.length > 0) this.#schedule();
    for (const start of starts) start();
  }
}
