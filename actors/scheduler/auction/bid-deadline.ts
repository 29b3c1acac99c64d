/** A soft deadline for a call for bids: after it, slow bidders are awaited only if their offers are needed. */
import type { Clock, Timer } from '../../../runtime/process/clock.js';
import type { PoolBid } from './bid-round.js';
import type { Pool } from './pools.js';

/** A bidder normally answers within milliseconds. If its host is down, failover takes seconds. */
export const LATE_MS = 350;

export interface BidDeadline {
  /** Resolves to false when `done` resolves in time, and to true when the deadline passes first. */
  isExceeded(done: Promise<unknown>): Promise<boolean>;
  /** Called when the call keeps waiting past the deadline because it has too few offers. */
  onWaiting(received: readonly PoolBid[], silent: readonly Pool[]): void;
}

export const noDeadline: BidDeadline = {
  isExceeded: async (done) => {
    await done;
    return false;
  },
  onWaiting: () => {},
};

/** The deadline of one call for bids. Each `isExceeded` allows `LATE_MS`. */
export class SoftDeadline implements BidDeadline {
  readonly #startedMs: number;

  constructor(
    private readonly clock: Clock,
    private readonly report: (received: readonly PoolBid[], silent: readonly Pool[], forMs: number) => void,
  ) {
    this.#startedMs = clock.monotonic();
  }

  isExceeded(done: Promise<unknown>): Promise<boolean> {
    return new Promise((resolve, reject) => {
      const timer: Timer = this.clock.after(LATE_MS, () => resolve(true));
      done.then(() => resolve(false), reject).finally(() => timer.cancel());
    });
  }

  onWaiting(received: readonly PoolBid[], silent: readonly Pool[]): void {
    this.report(received, silent, this.clock.monotonic() - this.#startedMs);
  }
}
