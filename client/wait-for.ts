/** How commands wait: for the API, another machine or a process. */
import { type Clock, ForegroundClock, type Polling, pollUntil } from '../runtime/process/clock.js';

/** Most waits are shorter, and print nothing. */
const QUIET_MS = 3_000;
/** Shows that the command is still alive. */
const REMINDER_MS = 15_000;

/** What a check returns while the goal is not reached. */
export class Pending {
  constructor(readonly reason = '') {}
}

export interface Wait extends Polling {
  /** The message of the error at the deadline, given the last reason. */
  readonly timeoutMessage?: (reason: string) => string;
  /** Called when the reason has changed, and every 15 s while it has not. */
  readonly onProgress?: ((reason: string, elapsedMs: number) => void) | undefined;
  /** The least time before the first call of `onProgress`, and between two calls. The default is 3 s. */
  readonly quietMs?: number;
  /** Selects the errors of a check that count as `Pending`, such as `isOutage`. By default an error ends the wait. */
  readonly tolerates?: (error: Error) => boolean;
  /** How long checks may fail in a row. By default, they may until the deadline. */
  readonly toleranceMs?: number;
  readonly clock?: Clock | undefined;
}

export class WaitTimeoutError extends Error {}

/**
 * Repeats `check` until it returns something other than `Pending`, and resolves with that. Checks at least once, and
 * does not interrupt a check. Rejects with `WaitTimeoutError` at the deadline, or with the tolerated error of the last
 * check if there is no `timeoutMessage`. Rejects with the signal's reason when it aborts.
 */
export async function waitFor<T>(wait: Wait, check: () => T | Pending | Promise<T | Pending>): Promise<T> {
  const { clock = new ForegroundClock(), tolerates, toleranceMs = Infinity, timeoutMessage } = wait;
  const report = progressReporter(wait, clock);
  let reason = '';
  let failure: { readonly error: Error; readonly sinceMs: number } | undefined;
  const attempt = async (): Promise<T | Pending> => {
    try {
      const result = await check();
      failure = undefined;
      return result;
    } catch (error) {
      failure = { error: error as Error, sinceMs: failure?.sinceMs ?? clock.monotonic() };
      if (!tolerates?.(failure.error) || clock.monotonic() - failure.sinceMs >= toleranceMs) throw error;
      return new Pending(failure.error.message);
    }
  };
  const reached = await pollUntil(clock, wait, async () => {
    const result = await attempt();
    if (!(result instanceof Pending)) return { result };
    reason = result.reason;
    report(reason);
    return undefined;
  });
  if (reached) return reached.result;
  if (failure && !timeoutMessage) throw failure.error;
  const message = timeoutMessage?.(reason) ?? `timed out waiting for ${reason || 'the condition'}`;
  throw new WaitTimeoutError(message, { cause: failure?.error });
}

function progressReporter({ onProgress, quietMs = QUIET_MS }: Wait, clock: Clock): (reason: string) => void {
  const startMs = clock.monotonic();
  let shownReason: string | undefined;
  let shownAtMs = startMs;
  return (reason) => {
    const nowMs = clock.monotonic();
    if (nowMs - shownAtMs < (reason === shownReason ? Math.max(REMINDER_MS, quietMs) : quietMs)) return;
    shownReason = reason;
    shownAtMs = nowMs;
    onProgress?.(reason, nowMs - startMs);
  };
}
