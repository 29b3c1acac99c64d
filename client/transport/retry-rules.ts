/** Decides whether and when a failed request is sent again. Pure. */
import { backOffMs } from '../../schemas/back-off.js';

/** As in client-go. */
const RETRIES_MAX = 10;
/** Covers an overload or a failover. Callers learn of a longer outage. */
const RETRYING_MS_MAX = 12_000;

/**
 * - `never`: for probes, and for callers to whom each answer matters.
 * - `throttled`: only after a 429 with Retry-After, for callers that report or handle outages themselves.
 * - `standard`: client-go's rules. Also after a 5xx with Retry-After, and a read after a lost connection.
 * - `idempotent`: also a write after a lost connection, and after any 429, 503 or 504.
 */
export type RetryPolicy = 'never' | 'throttled' | 'standard' | 'idempotent';

export interface FailedRequest {
  readonly method: string;
  /** The status, or the code of the connection's error. */
  readonly code: number | string | undefined;
  readonly retryAfter: string | undefined;
  readonly retries: number;
  readonly pausedMs: number;
  readonly elapsedMs: number;
}

/** Undefined if the request has failed for good. */
export function retryDelayMs(policy: RetryPolicy, failed: FailedRequest): number | undefined {
  const { retryAfter = '', retries, pausedMs, elapsedMs } = failed;
  const askedMs = /^\d+$/.test(retryAfter) ? Number(retryAfter) * 1_000 : undefined;
  if (retries >= RETRIES_MAX || !isRetriable(policy, failed, askedMs !== undefined)) return undefined;
  const delayMs = askedMs ?? backOffMs(retries, 250, 4_000);
  // A 504 alone can take longer than the limit.
  const spentMs = policy === 'idempotent' ? pausedMs : elapsedMs;
  return spentMs + delayMs <= RETRYING_MS_MAX ? delayMs : undefined;
}

function isRetriable(policy: RetryPolicy, { method, code }: FailedRequest, isAsked: boolean): boolean {
  if (policy === 'never') return false;
  if (policy === 'throttled') return isAsked && code === 429;
  const isIdempotent = policy === 'idempotent';
  if (typeof code !== 'number')
    return (code === 'ECONNRESET' || code === 'EPIPE') && (isIdempotent || method === 'GET');
  return isAsked ? code === 429 || code >= 500 : isIdempotent && [429, 503, 504].includes(code);
}
