/** Requests to the cluster's API. */
import { parseExactly } from '../../schemas/json/slow-json.js';
import { errorOfResponse } from './api-error.js';
import { fetchWithRetry } from './fetch-with-retry.js';
import { recoverSession, sessionToken } from './session.js';

export interface RequestOptions {
  readonly method?: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** A string is sent as it is, anything else as JSON. */
  readonly body?: unknown;
  /** Defaults to `application/merge-patch+json` for PATCH, and otherwise to `application/json`. */
  readonly contentType?: string;
  readonly accept?: string;
  /** Whether it may be sent again after a network error. By default all but POST may, so patches must be idempotent. */
  readonly isRepeatable?: boolean;
  readonly signal?: AbortSignal;
  /** Receives the text of each Warning header. */
  readonly onWarning?: (text: string) => void;
}

/** Returns a successful response. Throws ApiError, or the signal's reason. */
async function requestRaw(path: string, options: RequestOptions = {}): Promise<Response> {
  const { method = 'GET', body, accept = 'application/json, */*', signal, onWarning } = options;
  const token = sessionToken();
  const headers: Record<string, string> = { authorization: `Bearer ${token}`, accept };
  const init: RequestInit = { method, headers, signal };
  if (body !== undefined) {
    headers['content-type'] =
      options.contentType ?? (method === 'PATCH' ? 'application/merge-patch+json' : 'application/json');
    init.body = typeof body === 'string' ? body : JSON.stringify(body);
  }
  const response = await fetchWithRetry(path, init, options.isRepeatable ?? method !== 'POST');
  for (const [, text] of response.headers.get('warning')?.matchAll(/299 \S+ "((?:[^"\\]|\\.)*)"/g) ?? [])
    onWarning?.(text!.replace(/\\(.)/g, '$1'));
  if (response.status === 401 && (await recoverSession(token))) return requestRaw(path, options);
  if (!response.ok) throw await errorOfResponse(response);
  return response;
}

export async function request<T>(path: string, options?: RequestOptions): Promise<T> {
  return (await (await requestRaw(path, options)).json()) as T;
}

/** Keeps the digits of integers above 2^53, as an object that is edited needs. Slow for long responses. */
export async function requestExactly<T>(path: string, options?: RequestOptions): Promise<T> {
  return parseExactly(await requestText(path, options)) as T;
}

export async function requestText(path: string, options?: RequestOptions): Promise<string> {
  return (await requestRaw(path, options)).text();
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
