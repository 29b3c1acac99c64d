/**
 * A virtual machine that is paused, or copied while it runs, goes on with a clock that has jumped: leases end by it, as after any fault. It is told as one that nobody
 * here has made.
 */
import type { Diary } from './diary.js';

const lookEveryMs = 250;
/** Clocks that are corrected little by little, and a busy machine, stay far below. */
const jumpMinMs = 500;

/** Looks until what it returns is called. `lead`: how far the time of day is ahead of the time that has passed. */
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
