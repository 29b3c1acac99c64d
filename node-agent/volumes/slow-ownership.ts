/** Detects slow fsGroup changes. A volume with a million files takes minutes, during which its pod cannot start. */
import type { Clock } from '../../runtime/process/clock.js';

/** The kubelet warns after the same delay. */
const SLOW_MS = 30_000;

/** Calls `onSlow` once if `work` is slow. Settles with `work`. */
export async function reportIfSlow(
  work: Promise<void>,
  clock: Pick<Clock, 'after'>,
  onSlow: () => void,
): Promise<void> {
  const timer = clock.after(SLOW_MS, onSlow);
  try {
    await work;
  } finally {
    timer.cancel();
  }
}
