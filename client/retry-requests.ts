/** The API's virtual IP can move while a maintenance command runs, which breaks the command's own connection. */
import { setTimeout } from 'node:timers/promises';
import { ServerError } from './cluster-client.js';

/** 15 s of pauses, which is longer than a failover of the gateway or of the store. */
const RETRIES_MAX = 30;
const RETRY_EVERY_MS = 500;
const CONNECTION_ERRORS = ['ECONNRESET', 'ECONNREFUSED', 'EHOSTUNREACH', 'EPIPE', 'ETIMEDOUT'];
const TEMPORARY_STATUSES = [429, 503, 504];

const isTemporary = (error: Error): boolean =>
  error instanceof ServerError
    ? TEMPORARY_STATUSES.includes(error.status.code ?? 0)
    : CONNECTION_ERRORS.includes((error.cause as NodeJS.ErrnoException | undefined)?.code ?? '');

/**
 * Repeats idempotent `work` while the API is briefly unavailable, and then rejects with the last error. The timers of
 * SystemClock would not keep the command running.
 */
export async function retryRequests<T>(
  work: () => Promise<T>,
  pause: (ms: number) => Promise<void> = setTimeout,
): Promise<T> {
  for (let retries = 0; ; retries++) {
    try {
      return await work();
    } catch (error) {
      if (!isTemporary(error as Error) || retries === RETRIES_MAX) throw error;
    }
    await pause(RETRY_EVERY_MS);
  }
}
