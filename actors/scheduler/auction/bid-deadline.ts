/** How long a call waits for bidders that don't answer: for as long as they are needed. */
import type { Clock, Timer } from '../../../runtime/process/clock.js';
import type { PoolBid } from './bid-round.js';
import type { Pool } from './pools.js';

/** A bidder answers within milliseconds, unless its host is away: then it takes a take-over of seconds. */
export const LATE_MS = 350;

export interface BidDeadline {
  /** Resolves when `done` has, or when that is late. */
  isLate(done: Promise<unknown>): Promise<boolean>;
  /** Somebody is waited for, as the others don't have enough. */
  onWaiting(received: readonly PoolBid[], silent: readonly Pool[]): void;
}

export const noDeadline: BidDeadline = {
  isLate: async (done) => {
    await done;
    return false;
  },
  onWaiting: () => {},
};

/** The patience with the answers to one call. */
export class SoftDeadline implements BidDeadline {
  readonly #startedMs: number;

  constructor(
    private readonly clock: Clock,
    private readonly report: (received: readonly PoolBid[], silent: readonly Pool[], forMs: number) => void,
  ) {
    this.#startedMs = clock.monotonic();
  }

  isLate(done: Promise<unknown>): Promise<boolean> {
    return new Promise((resolve, reject) => {
      const timer: Timer = this.clock.after(LATE_MS, () => resolve(true));
      done.then(() => resolve(false), reject).finally(() => timer.cancel());
    });
  }

  onWaiting(received: readonly PoolBid[], silent: readonly Pool[]): void {
    this.report(received, silent, this.clock.monotonic() - this.#startedMs);
  }
}
