/** Notices that the machine's address has changed, as a laptop's does on each network. */
import type { Clock, Timer } from '../../runtime/process/clock.js';

/** Node.js has no event for it. */
const POLL_MS = 5_000;

/** Calls `onChange` whenever `read` has returned another text for `settleMs`. Calls do not overlap, and must not reject. */
export function watchAddress(clock: Clock, read: () => string, settleMs: number, onChange: () => Promise<void>): Timer {
  let known = read();
  let changedForMs = 0;
  let timer: Timer | undefined;
  const poll = async (): Promise<void> => {
    const current = read();
    changedForMs = current === known ? 0 : changedForMs + POLL_MS;
    if (changedForMs > settleMs) {
      [known, changedForMs] = [current, 0];
      await onChange();
    }
    timer &&= clock.after(POLL_MS, () => void poll());
  };
  timer = clock.after(POLL_MS, () => void poll());
  return {
    cancel() {
      timer?.cancel();
      timer = undefined;
    },
  };
}
