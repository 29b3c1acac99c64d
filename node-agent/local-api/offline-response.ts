/** Chooses the response to a request while the control plane is unreachable. Pure. */
import { ServiceUnavailableError, type StatusError, UnauthorizedError } from '../../schemas/errors.js';
import { type ApiRead, isAtMost } from './api-read.js';
import { CachedList } from './cached-list.js';
import type { CachedResponse } from './response-cache.js';

export interface LocalResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: readonly (string | Buffer)[];
}

export interface OfflineRequest {
  /** Why the control plane is unreachable. */
  readonly cause: string;
  readonly isWrite: boolean;
  /** `unknown`: the node cannot tell whether the credentials are valid, or for whom. */
  readonly caller: 'known' | 'unknown' | 'unauthenticated';
  readonly read: ApiRead | undefined;
  readonly cached: CachedResponse | undefined;
  readonly nowMs: number;
}

export function statusResponse(error: StatusError): LocalResponse {
  const seconds = error.details?.retryAfterSeconds;
  const headers = { 'content-type': 'application/json', ...(seconds && { 'retry-after': String(seconds) }) };
  return { status: error.code, headers, body: [`${JSON.stringify(error.toStatus())}\n`] };
}

export const unavailableResponse = (cause: string, effect: string): LocalResponse =>
  statusResponse(new ServiceUnavailableError(`the node cannot reach the control plane (${cause}), and ${effect}`));

export function offlineResponse({ cause, isWrite, caller, read, cached, nowMs }: OfflineRequest): LocalResponse {
  const unavailable = (effect: string) => unavailableResponse(cause, effect);
  if (caller === 'unauthenticated') return statusResponse(new UnauthorizedError());
  if (isWrite) return unavailable('accepts no writes');
  if (caller === 'unknown') return unavailable("serves only the pod's own service account, without impersonation");
  const body = read && cached && bodyOf(read, cached);
  if (!body) return unavailable('has no cached response to this request');
  const ageSeconds = Math.max(0, Math.round((nowMs - cached.readAtMs) / 1_000));
  const warning = `299 - "the control plane is unreachable: this response is from the node's cache and ${ageSeconds}s old"`;
  return { status: 200, headers: { 'content-type': cached.contentType, warning }, body };
}

function bodyOf(read: ApiRead, { body, version }: CachedResponse): LocalResponse['body'] | undefined {
  // The client already has the state, and gets the events after it once the control plane is back.
  if (read.watch && !read.watch.sendsInitialEvents) return [];
  // A client that has seen a later version must not go back in time.
  const fits = read.version === '' || (read.isExact ? read.version === version : isAtMost(read.version, version));
  if (!fits || read.continueToken !== '') return undefined;
  if (!(body instanceof CachedList)) return read.watch ? undefined : [body];
  return read.watch ? body.toEvents(read.watch.allowsBookmarks ? version : undefined) : body.toList(version);
}
