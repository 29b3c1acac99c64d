/**
 * Deadlines for tests with real processes. A deadline only keeps a failing test from hanging, and a passing test never
 * waits for it, so it is long enough for a machine that is busy with other work.
 */
import { setTimeout as pause } from 'node:timers/promises';

/** How many times slower than a usual machine this one is, for example under emulation. */
export const slowness = Number(process.env['TROUPE_SLOWNESS'] ?? 1);

const BUSY_MACHINE_FACTOR = 4;
const POLL_MS = 10;

/** Returns the deadline, in milliseconds, for something that takes at most `idleMs` on an idle machine. */
export const deadlineFor = (idleMs = 30_000): number => idleMs * BUSY_MACHINE_FACTOR * slowness;

/** Polls a cheap condition until it is true. Rejects at the deadline, with `what` or the condition's source text. */
export async function waitFor(condition: () => unknown, what = condition.toString()): Promise<void> {
  for (const end = performance.now() + deadlineFor(); !(await condition()); await pause(POLL_MS))
    if (performance.now() > end) throw new Error(`timed out waiting for: ${what}`);
}
