/** An unavailable store may be failing over, so consistent reads wait for it as long as writes do. */
import { ServiceUnavailableError } from '../../schemas/errors.js';
import { ask as limits } from '../../schemas/limits.js';
import { type Clock, sleep } from '../process/clock.js';

const RETRY_MS = 100;

/** Repeats `read` while it throws ServiceUnavailableError, for up to ten seconds. */
export function retryWhileUnavailable<T>(clock: Clock, read: () => Promise<T>): Promise<T> {
  const beganMs = clock.monotonic();
  const retry = async (error: unknown): Promise<T> => {
    const isTimedOut = clock.monotonic() - beganMs >= limits.unavailableAfterMs;
    if (isTimedOut || !(error instanceof ServiceUnavailableError)) throw error;
    await sleep(clock, RETRY_MS);
    return read().catch(retry);
  };
  return read().catch(retry);
}
