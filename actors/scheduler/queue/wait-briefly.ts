/** Bounds the auctioneer's wait for its own writes, so that a slow write cannot stall scheduling. */
import type { Clock } from '../../../runtime/process/clock.js';

const WAIT_MS = 1_000;

/** Resolves when `work` does, or after a second. `work` must not reject. */
export function waitBriefly(clock: Clock, work: Promise<unknown>): Promise<void> {
  return new Promise((resolve) => {
    const timer = clock.after(WAIT_MS, resolve);
    void work.then(() => {
      timer.cancel();
      resolve();
    });
  });
}
