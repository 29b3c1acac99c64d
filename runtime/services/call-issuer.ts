/** Sends requests to an OpenID Connect issuer. */
import { callUrl, type HttpsResponse, type UrlCall } from './https-call.js';
import { redirectOf } from './redirect.js';
import { parseRequestUrl } from './request-url.js';

export interface IssuerRequest extends Pick<UrlCall, 'url' | 'headers'> {
  readonly caPem: string | undefined;
  /** With a form, the request is a POST. It has credentials, and so follows no redirect. */
  readonly form?: URLSearchParams;
}

/** Discovery documents, key sets and tokens are only a few kB. */
const LIMITS = { timeoutMs: 10_000, responseBytesMax: 1_048_576 };

/** Rejects if there is no response, or the URL is not https. */
export async function callIssuer({ url, caPem, form, headers }: IssuerRequest, redirects = 0): Promise<HttpsResponse> {
  if (parseRequestUrl(url).scheme !== 'https') throw new Error(`${url}: URL scheme must be https`);
  const call = { url, tls: { ca: caPem }, headers: { accept: 'application/json', ...headers }, ...LIMITS };
  if (form) return callUrl({ ...call, method: 'POST', body: Buffer.from(form.toString()) });
  const response = await callUrl({ ...call, method: 'GET' });
  try {
    const next = redirectOf(new URL(url), response.status, response.headers?.location, redirects);
    return next ? callIssuer({ url: next.href, caPem }, redirects + 1) : response;
  } catch (error) {
    throw new Error(`Get "${url}": ${(error as Error).message}`);
  }
}
