/**
 * Runs V8's optimizing compilers only while the process is busy. V8 optimizes a function after a number of calls, however
 * many days they take, and keeps the code. A server with little work would thus grow for weeks, to save time that it does
 * not need. Code that is already optimized stays in use.
 */
import type { Clock } from './clock.js';

/** Totals since the start of the process. */
export interface WorkTime {
  /** Includes waits for a CPU, so it shows the load under a CPU quota. */
  readonly eventLoopMs: number;
  /** Includes other threads, such as that of the log archive. */
  readonly cpuMs: number;
}

export interface Optimizer {
  readWorkTime(): WorkTime;
  setRunning(isRunning: boolean): void;
}

const CHECK_MS = 1_000;
/** The load rises while a process works for more than this share of the time, and otherwise falls. */
const QUIET_SHARE = 0.1;
/** A saturated process gets there in two seconds. */
const STARTING_LOAD_MS = 1_500;
/** An idle process loses this in a minute. A process begins with it, because its start is work too. */
const LOAD_MAX_MS = 6_000;

/**
 * The load at which the optimizer starts again, after a run with this peak. A short burst has had its hot functions
 * optimized. If it recurs, as a CronJob does, each further run would add rarely used ones.
 */
function nextStartingLoadMs(peakMs: number): number {
  return peakMs === LOAD_MAX_MS ? STARTING_LOAD_MS : Math.min(LOAD_MAX_MS, peakMs + STARTING_LOAD_MS);
}

/** `optimizer` must be running. Returns a function that checks the load at once. */
export function optimizeWhileBusy(optimizer: Optimizer, clock: Clock): () => void {
  let loadMs = LOAD_MAX_MS;
  /** The highest load since the optimizer was last started. */
  let peakMs = loadMs;
  let isRunning = true;
  let last = { ...optimizer.readWorkTime(), atMs: clock.monotonic() };
  const check = (): void => {
    const now = { ...optimizer.readWorkTime(), atMs: clock.monotonic() };
    const workMs = Math.max(now.eventLoopMs - last.eventLoopMs, now.cpuMs - last.cpuMs);
    const excessMs = workMs - QUIET_SHARE * (now.atMs - last.atMs);
    last = now;
    loadMs = Math.min(LOAD_MAX_MS, Math.max(0, loadMs + excessMs));
    const shouldRun = isRunning ? loadMs > 0 : loadMs >= nextStartingLoadMs(peakMs);
    if (shouldRun) peakMs = isRunning ? Math.max(peakMs, loadMs) : loadMs;
    if (shouldRun !== isRunning) optimizer.setRunning(shouldRun);
    isRunning = shouldRun;
  };
  const checkPeriodically = (): void => {
    check();
    clock.after(CHECK_MS, checkPeriodically);
  };
  clock.after(CHECK_MS, checkPeriodically);
  return check;
}
