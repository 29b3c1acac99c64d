/** Bounds the auctioneer's wait for the store, so that a slow read or write cannot stall scheduling. */
import type { Clock } from '../../../runtime/process/clock.js';

const WAIT_MS = 1_000;

/** Resolves when `work` does, or after `waitMs`. `work` must not reject. */
export function waitBriefly(clock: Clock, work: Promise<unknown>, waitMs = WAIT_MS): Promise<void> {
  return new Promise((resolve) => {
    const timer = clock.after(waitMs, resolve);
    void work.then(() => {
      timer.cancel();
      resolve();
    });
  });
}
