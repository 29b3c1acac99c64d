/** Tracks when a log's revisions were written, to within 30 seconds. */
const STEP_MS = 30_000;

interface Mark {
  readonly revision: number;
  readonly atMs: number;
}

export class RevisionAges {
  /** Oldest first. */
  readonly #marks: Mark[] = [];
  #markedMs = Number.NEGATIVE_INFINITY;
  #newest = 0;
  #newestAtMs = 0;

  /** Records that `revision` became the latest at `atMs`. Calls must be in revision order. */
  record(revision: number, atMs: number): void {
    if (this.#newest > 0 && atMs - this.#markedMs >= STEP_MS) {
      this.#marks.push({ revision: this.#newest, atMs: this.#newestAtMs });
      this.#markedMs = atMs;
    }
    this.#newest = revision;
    this.#newestAtMs = atMs;
  }

  /** Like `record`, for a log that is read backwards. Call it only before the first `record`. */
  recordOlder(revision: number, atMs: number): void {
    const [oldest] = this.#marks;
    if (oldest && oldest.atMs - atMs < STEP_MS) return;
    this.#marks.unshift({ revision, atMs });
  }

  /** Returns the latest revision known to have existed at `atMs`, or 0. `atMs` must not decrease between calls. */
  newestAt(atMs: number): number {
    const marks = this.#marks;
    while (marks[1] && marks[1].atMs <= atMs) marks.shift();
    return marks[0] && marks[0].atMs <= atMs ? marks[0].revision : 0;
  }
}
