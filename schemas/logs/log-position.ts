/** How far one log has been printed, so that a follower can skip the lines that a new connection repeats. Pure. */

/** How long a command that follows logs waits for the API server. It covers an upgrade, a reboot or a restore. */
export const FOLLOW_OUTAGE_MS_MAX = 3_600_000;

export class LogPosition {
  /** The newest time, and how many lines had it. */
  #last = { time: '', count: 0 };
  #skipped: { readonly time: string; count: number } | undefined;

  /** Empty before the first line. */
  get time(): string {
    return this.#last.time;
  }

  /** Call it before reading again, from `time` or earlier. */
  rewind(): void {
    this.#skipped = { ...this.#last };
  }

  /** Returns whether the next line is new. Times must compare as strings. */
  advance(time: string): boolean {
    const skipped = this.#skipped;
    if (skipped && (time < skipped.time || (time === skipped.time && skipped.count-- > 0))) return false;
    if (time > this.#last.time) this.#last = { time, count: 0 };
    if (time === this.#last.time) this.#last.count++;
    return true;
  }
}
