/** Runs a task once per day of wall-clock time. */
import type { Clock, Timer } from './clock.js';

const DAY_MS = 24 * 3_600_000;
const CHECK_INTERVAL_MS = DAY_MS / 4;

/**
 * Also runs `work` within six hours after a long suspend or a clock correction, neither of which timers notice. Returns
 * a function that cancels the schedule.
 */
export function runDaily(clock: Clock, work: () => void): () => void {
  let lastMs = clock.now();
  const later = (): Timer =>
    clock.after(CHECK_INTERVAL_MS, () => {
      timer = later();
      if (Math.abs(clock.now() - lastMs) < DAY_MS) return;
      lastMs = clock.now();
      work();
    });
  let timer = later();
  return () => timer.cancel();
}
