/** Decides which requests the dashboard accepts, and which headers pass between the browser and the API. Pure. */
import { BadRequestError, StatusError } from '../../../schemas/errors.js';
import type { RequestHeaders, ResponseHeaders } from '../../../gateway/api-request.js';
import { splitTarget } from '../../../gateway/query.js';
import { parseResourcePath } from '../../../gateway/resource-path.js';

/** The loader is the only inline script. CodeMirror and xterm.js need the inline styles. */
export const pagePolicy = (loaderHash: string): string =>
  [
    "default-src 'none'",
    `script-src 'self' 'sha256-${loaderHash}'`,
    "connect-src 'self'",
    "img-src 'self' data:",
    "style-src 'self' 'unsafe-inline'",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    "require-trusted-types-for 'script'",
  ].join('; ');

/** The headers of every response. The page itself replaces the policy. */
export const SECURITY_HEADERS: Readonly<Record<string, string>> = {
  'content-security-policy': "sandbox; default-src 'none'; frame-ancestors 'none'",
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'same-origin',
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
};

/** Any port is accepted, so that SSH can forward a different one. DNS rebinding needs a name of the attacker's. */
const LOOPBACK_HOST = /^(127\.0\.0\.1|localhost|\[::1\])(:\d{1,5})?$/;
const API_PATH = /^\/(api|apis|openapi|troupe|version|readyz|livez|healthz)(\/|$)/;
const TARGET_CHARACTERS_MAX = 16 * 1024;
const REQUEST_HEADERS = ['accept', 'accept-encoding', 'content-type', 'content-length', 'if-none-match'];
const RESPONSE_HEADERS = ['content-type', 'content-encoding', 'etag', 'vary', 'warning', 'audit-id', 'retry-after'];

const refusal = (message: string): StatusError => new StatusError(403, 'Forbidden', message);

/**
 * Throws unless the request comes from the dashboard's own page. `publicUrl` is undefined for a loopback listener.
 * Browsers omit `Origin` only from reads.
 */
export function assertOwnOrigin({ host, origin }: RequestHeaders, publicUrl: URL | undefined, isRead: boolean): void {
  const name = typeof host === 'string' ? host.toLowerCase() : '';
  const isKnown = publicUrl ? [publicUrl.host, `${publicUrl.host}:443`].includes(name) : LOOPBACK_HOST.test(name);
  if (!isKnown) throw refusal(`unknown Host header: open the dashboard at ${publicUrl?.origin ?? '127.0.0.1'}`);
  if (origin === undefined ? !isRead : origin !== (publicUrl?.origin ?? `http://${name}`))
    throw refusal("the Origin header must be the dashboard's own");
}

export const isApiPath = (path: string): boolean => API_PATH.test(path);

/**
 * Throws unless the target may be forwarded. A proxy subresource would serve a pod's content from the dashboard's
 * origin. Paths that a server could normalize to another one are refused too.
 */
export function assertForwardable(target: string): void {
  const { path } = splitTarget(target);
  if (target.length > TARGET_CHARACTERS_MAX || /[^!-~]|#/.test(target) || !isCanonical(path))
    throw new BadRequestError('the request path is not in canonical form');
  if (!isApiPath(path)) throw refusal('the dashboard forwards only API paths');
  const { resource, subresource } = parseResourcePath(path) ?? {};
  if ([resource, subresource].some((name) => name?.toLowerCase() === 'proxy'))
    throw refusal('the dashboard does not forward proxy requests: use kubectl port-forward');
}

function isCanonical(path: string): boolean {
  if (/\/\/|\\|;/.test(path)) return false;
  try {
    return path.split('/').every((segment) => !/^\.\.?$|[/%]/.test(decodeURIComponent(segment)));
  } catch {
    return false;
  }
}

const pick = <H extends RequestHeaders>(headers: H, names: readonly string[]): H =>
  Object.fromEntries(Object.entries(headers).filter(([name, value]) => names.includes(name) && value)) as H;

/** Leaves out credentials, cookies, impersonation and the headers of authenticating proxies. */
export function forwardedHeaders(headers: RequestHeaders): RequestHeaders {
  return { ...pick(headers, REQUEST_HEADERS), 'user-agent': 'troupe-dashboard' };
}

/** Only discovery and OpenAPI documents, which have an ETag, may be stored in the browser's cache. */
export function returnedHeaders(headers: ResponseHeaders): ResponseHeaders {
  const { etag, location, 'cache-control': caching = 'no-cache, private' } = headers;
  return {
    ...pick(headers, RESPONSE_HEADERS),
    ...(typeof location === 'string' && location.startsWith('/openapi/') && { location }),
    'cache-control': etag ? String(caching).replace('public', 'private') : 'no-store',
  };
}
