/** Requests to the cluster's API. */
import { parseExactly } from '../../schemas/json/slow-json.js';
import { type ApiError, errorOfResponse, UnknownResultError, unreachableError } from './api-error.js';
import { fetchWithRetry } from './fetch-with-retry.js';
import { recoverSession, sessionToken } from './session.js';

export interface RequestOptions {
  readonly method?: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** A string is sent as it is, anything else as JSON. */
  readonly body?: unknown;
  /** Defaults to `application/merge-patch+json` for PATCH, and otherwise to `application/json`. */
  readonly contentType?: string;
  readonly accept?: string;
  /** Set for a review or a dry run, which is then treated like a GET. */
  readonly changesNothing?: boolean;
  /** Whether it may be sent again after a network error. By default all but POST may, so patches must be idempotent. */
  readonly isRepeatable?: boolean;
  readonly signal?: AbortSignal;
  /** Receives the text of each Warning header. */
  readonly onWarning?: (text: string) => void;
}

/** A proxy or the gateway has given up waiting, while the request may still be carried out. */
const GAVE_UP_CODES = [502, 504];

function toRequestInit(options: RequestOptions, token: string): RequestInit {
  const { method = 'GET', body, accept = 'application/json, */*', signal } = options;
  const headers = { authorization: `Bearer ${token}`, accept };
  if (body === undefined) return { method, headers, signal };
  const type = options.contentType ?? (method === 'PATCH' ? 'application/merge-patch+json' : 'application/json');
  const text = typeof body === 'string' ? body : JSON.stringify(body);
  return { method, headers: { ...headers, 'content-type': type }, body: text, signal };
}

/** Throws ApiError, which is an UnknownResultError if a write may have been carried out, or the signal's reason. */
export async function requestText(path: string, options: RequestOptions = {}): Promise<string> {
  const { method = 'GET', changesNothing = method === 'GET', signal } = options;
  const { isRepeatable = changesNothing || method !== 'POST' } = options;
  const inDoubt = (failure: ApiError): ApiError => (changesNothing ? failure : new UnknownResultError(failure));
  const failAsLost = (): never => {
    signal?.throwIfAborted();
    throw inDoubt(unreachableError());
  };
  const token = sessionToken();
  const init = toRequestInit(options, token);
  const { response, wasRepeated } = await fetchWithRetry(path, init, isRepeatable).catch(failAsLost);
  for (const [, text] of response.headers.get('warning')?.matchAll(/299 \S+ "((?:[^"\\]|\\.)*)"/g) ?? [])
    options.onWarning?.(text!.replace(/\\(.)/g, '$1'));
  if (response.status === 401 && (await recoverSession(token))) return requestText(path, options);
  if (response.ok) return response.text().catch(failAsLost);
  const failure = await errorOfResponse(response);
  throw wasRepeated || GAVE_UP_CODES.includes(failure.code) ? inDoubt(failure) : failure;
}

export async function request<T>(path: string, options?: RequestOptions): Promise<T> {
  return JSON.parse(await requestText(path, options)) as T;
}

/** Keeps the digits of integers above 2^53, as an object that is edited needs. Slow for long responses. */
export async function requestExactly<T>(path: string, options?: RequestOptions): Promise<T> {
  return parseExactly(await requestText(path, options)) as T;
}

type QueryValue = string | number | boolean | undefined;

/** Appends an encoded query. Omits undefined and empty values, and repeats a name for each value of an array. */
export function withQuery(path: string, query: Readonly<Record<string, QueryValue | readonly QueryValue[]>>): string {
  const parameters = new URLSearchParams();
  for (const [name, values] of Object.entries(query))
    for (const value of [values].flat())
      if (value !== undefined && value !== '') parameters.append(name, String(value));
  return parameters.size === 0 ? path : `${path}${path.includes('?') ? '&' : '?'}${parameters.toString()}`;
}
