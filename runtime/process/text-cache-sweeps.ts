/** Periodically removes unused entries from the shared text caches. */
import { sweepSharedTextCaches } from '../../schemas/meta/text-cache.js';
import type { Clock } from './clock.js';

const SWEEP_MS = 60_000;

/** Returns a function that stops the sweeps. */
export function startTextCacheSweeps(clock: Clock): () => void {
  const sweep = (): void => {
    sweepSharedTextCaches();
    timer = clock.after(SWEEP_MS, sweep);
  };
  let timer = clock.after(SWEEP_MS, sweep);
  return () => timer.cancel();
}
