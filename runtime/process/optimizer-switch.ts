/**
 * Runs V8's optimizing compilers only while the process is busy. V8 optimizes a function after a number of calls, however
 * many days they take, and keeps the code. A server with little work would thus grow for weeks, to save time that it does
 * not need. Code that is already optimized stays in use.
 */
import type { Clock } from './clock.js';

export interface Optimizer {
  /** The total time that the event loop has spent working. */
  busyMs(): number;
  setRunning(isRunning: boolean): void;
}

const CHECK_MS = 1_000;
/** Work beyond this share of the time counts as load, and idle time beyond it reduces the load. */
const QUIET_SHARE = 0.1;
/** A saturated process gets there in two seconds. */
const STARTING_LOAD_MS = 1_500;
/** An idle process loses this in a minute. A process begins with it, because its start is work too. */
const LOAD_MAX_MS = 6_000;

/** `optimizer` must be running. */
export function optimizeWhileBusy(optimizer: Optimizer, clock: Clock): void {
  let loadMs = LOAD_MAX_MS;
  let isRunning = true;
  let last = { busyMs: optimizer.busyMs(), atMs: clock.monotonic() };
  const check = (): void => {
    const now = { busyMs: optimizer.busyMs(), atMs: clock.monotonic() };
    const excessMs = now.busyMs - last.busyMs - QUIET_SHARE * (now.atMs - last.atMs);
    last = now;
    loadMs = Math.min(LOAD_MAX_MS, Math.max(0, loadMs + excessMs));
    const shouldRun = isRunning ? loadMs > 0 : loadMs >= STARTING_LOAD_MS;
    if (shouldRun !== isRunning) optimizer.setRunning(shouldRun);
    isRunning = shouldRun;
    clock.after(CHECK_MS, check);
  };
  clock.after(CHECK_MS, check);
}
