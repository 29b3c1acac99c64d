/** Distinguishes stalled pulls from queued ones. Docker downloads only a few layers at a time across all pulls. */
import type { Clock, Timer } from '../../../runtime/process/clock.js';

/** A pull that reports no progress for this long has stalled. */
export const PULL_SILENCE_MS = 120_000;

export interface PullProgress {
  readonly status?: string;
  /** The layer ID. */
  readonly id?: string;
}

export class PullWatch {
  /** The monotonic time at which any pull last reported progress. */
  #lastProgressMs = 0;

  constructor(private readonly clock: Clock) {}

  /** Watches one pull. Calls `stalled` once if it stalls before it finishes. */
  begin(stalled: () => void, silenceMs = PULL_SILENCE_MS): { onProgress(progress: PullProgress): void; stop(): void } {
    const queued = new Map<string, string>();
    let timer: Timer;
    const wait = () => {
      timer = this.clock.after(silenceMs, () => (this.#isActive(queued, silenceMs) ? stalled() : wait()));
    };
    wait();
    return {
      onProgress: ({ id, status = '' }) => {
        this.#lastProgressMs = this.clock.monotonic();
        if (id !== undefined && /^(Waiting|Pulling fs layer)$/.test(status)) queued.set(id, status);
        else if (id !== undefined) queued.delete(id);
        timer.cancel();
        wait();
      },
      stop: () => timer.cancel(),
    };
  }

  /**
   * Whether the pull is active rather than queued. Not every engine reports waiting layers; a layer then counts as
   * queued while other pulls make progress.
   */
  #isActive(queued: ReadonlyMap<string, string>, silenceMs: number): boolean {
    if ([...queued.values()].includes('Waiting')) return false;
    return queued.size === 0 || this.clock.monotonic() - this.#lastProgressMs >= silenceMs;
  }
}
