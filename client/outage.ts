/** A restart or a failover of the API breaks a command's connection, and may move the API's virtual IP. */
import type { Clock } from '../runtime/process/clock.js';
import { hasCode } from './server-error.js';
import { waitFor } from './wait-for.js';

/** Longer than a failover of the gateway or of the store. */
const FAILOVER_MS = 15_000;
const RETRY_MS = 500;
const CONNECTION_ERRORS = ['ECONNRESET', 'ECONNREFUSED', 'EHOSTUNREACH', 'EPIPE', 'ETIMEDOUT'];

/** Whether an error of `ClusterClient` means that the API is unavailable, and may soon be back. */
export function isOutage(error: Error): boolean {
  const cause = error.cause as NodeJS.ErrnoException | undefined;
  return CONNECTION_ERRORS.includes(cause?.code ?? '') || hasCode(error, 429, 503, 504);
}

/** Repeats idempotent `work` during an outage of up to 15 s, and then rejects with the last error. */
export function acrossOutage<T>(work: () => Promise<T>, clock?: Clock): Promise<T> {
  return waitFor(
    { deadlineMs: Infinity, intervalMs: RETRY_MS, tolerates: isOutage, toleranceMs: FAILOVER_MS, clock },
    work,
  );
}
