/** The port for time, which is virtual in the simulation. Only adapters may call Date.now or setTimeout. */
export interface Timer {
  cancel(): void;
}

export interface Clock {
  /** Milliseconds since the epoch, for timestamps in objects. May jump. */
  now(): number;
  /** Monotonic milliseconds, for deadlines and durations. */
  monotonic(): number;
  /** Runs `fn` once, `ms` from now. Does not keep the process alive. */
  after(ms: number, fn: () => void): Timer;
}

/** Resolves after `ms`. Rejects with the signal's reason as soon as `signal` aborts. */
export function sleep(clock: Clock, ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) {
      reject(signal.reason as Error);
      return;
    }
    const onAbort = () => {
      timer.cancel();
      reject(signal?.reason as Error);
    };
    const timer = clock.after(ms, () => {
      signal?.removeEventListener('abort', onAbort);
      resolve();
    });
    signal?.addEventListener('abort', onAbort, { once: true });
  });
}

export interface Polling {
  /** Counted from the start of the first check. */
  readonly deadlineMs: number;
  /** The pause between two checks. A function is called for each pause, so that it can back off. */
  readonly intervalMs: number | (() => number);
  readonly signal?: AbortSignal | undefined;
}

/**
 * Resolves with the first truthy result of `check`, or with undefined if there is none within `deadlineMs`. Rejects
 * with the signal's reason instead of pausing once `signal` has aborted.
 */
export async function pollUntil<T>(
  clock: Clock,
  { deadlineMs, intervalMs, signal }: Polling,
  check: () => T | Promise<T>,
): Promise<T | undefined> {
  const endMs = clock.monotonic() + deadlineMs;
  for (;;) {
    const result = await check();
    if (result) return result;
    if (clock.monotonic() >= endMs) return undefined;
    await sleep(clock, typeof intervalMs === 'number' ? intervalMs : intervalMs(), signal);
  }
}

/** The longest delay that setTimeout can take: 24.9 days. */
const TIMEOUT_MS_MAX = 2_147_483_647;

export class SystemClock implements Clock {
  now(): number {
    return Date.now();
  }

  monotonic(): number {
    return performance.now();
  }

  after(ms: number, fn: () => void): Timer {
    return startTimer(ms, fn, false);
  }
}

/** Its timers keep the process alive, for a command that has no open connection while it waits. */
export class ForegroundClock extends SystemClock {
  override after(ms: number, fn: () => void): Timer {
    return startTimer(ms, fn, true);
  }
}

/**
 * Node.js has a list for each duration. After a timer without a reference is cancelled, it keeps the empty list until
 * that is due. Each watch has a random duration of up to an hour, so a long timer gets its reference back first.
 */
const LONG_TIMER_MS = 60_000;

function startTimer(ms: number, fn: () => void, keepsAlive: boolean): Timer {
  let timeout: NodeJS.Timeout;
  const wait = (leftMs: number) => {
    const stepMs = Math.min(Math.max(leftMs, 0), TIMEOUT_MS_MAX);
    timeout = setTimeout(() => (leftMs > stepMs ? wait(leftMs - stepMs) : fn()), stepMs);
    if (!keepsAlive) timeout.unref();
  };
  wait(ms);
  return { cancel: () => clearTimeout(ms < LONG_TIMER_MS ? timeout : timeout.ref()) };
}
