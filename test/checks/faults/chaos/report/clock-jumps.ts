/**
 * The clock of a virtual machine jumps when it is paused or copied while running, which expires leases like any other
 * fault. Such a jump is recorded as a fault that the test did not inject.
 */
import type { Diary } from './diary.js';

const lookEveryMs = 250;
/** Gradual clock corrections and delays on a busy machine stay far below this. */
const jumpMinMs = 500;

/**
 * Watches for clock jumps until the returned function is called. `lead` returns how far the wall clock is ahead of the
 * monotonic clock.
 */
export function noteClockJumps(diary: Diary, lead = () => Date.now() - performance.now()): () => void {
  let former = lead();
  const timer = setInterval(() => {
    const jumpedMs = Math.abs(lead() - former);
    former = lead();
    if (jumpedMs < jumpMinMs) return;
    const finishedMs = Date.now();
    const what = "the machine's clock jumps";
    diary.deeds.push({ what, beganMs: finishedMs - jumpedMs - lookEveryMs, finishedMs });
    diary.tell(`${what} by ${(jumpedMs / 1_000).toFixed(1)} s`);
  }, lookEveryMs);
  return () => clearInterval(timer);
}
