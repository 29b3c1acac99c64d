/**
 * Every way in which Troupe may differ from ingress-nginx. docs/guides/ingress-nginx.md lists the same classes. Pure.
 */
import type { Difference } from './compare.js';
import { normalizePath, pathOf, percentDecode } from './guards.js';
import { headerValues } from './http-message.js';
import type { Request } from './requests.js';
import { hasAccessRule, SITES, usesRegex } from './sites.js';

type Predicate = (difference: Difference) => boolean;

const valuesOf = ({ headers }: Request, name: string): string[] => headerValues(headers, name);
const has = (request: Request, name: string): boolean => valuesOf(request, name).length > 0;
const hostOf = (request: Request): string =>
  (authorityOf(request) ?? valuesOf(request, 'host')[0] ?? '')
    .trim()
    .toLowerCase()
    .replace(/\.?(:\d*)?$/, '');
const authorityOf = ({ target }: Request): string | undefined => /^https?:\/\/([^/?#]*)/i.exec(target)?.[1];
const isValidHost = (host: string): boolean => /^([\w-]+(\.[\w-]+)*\.?|\[[\d:]+\])(:\d+)?$/.test(host.trim());
const routedPath = ({ target }: Request): string => normalizePath(pathOf(target));
const sitesOf = (request: Request) => SITES.filter(({ host }) => host === hostOf(request));
const headBytes = ({ target, headers }: Request): number => target.length + headers.flat().join(': ').length;

/** What a backend reads: the decoded path and parameters. nginx's patterns drop a final line feed and merge `/%2F`. */
function readTarget(target: string): string {
  const [path = '', query = ''] = target.split(/\?(.*)/s);
  const parameters = query.split('&').map((one) => percentDecode(one.replaceAll('+', ' ')));
  const parts = [percentDecode(path), ...parameters].map((one) =>
    one.replace(/\n$/, '').replaceAll(/([=/])\/+/g, '$1'),
  );
  return JSON.stringify(parts);
}

/** Troupe responds with this status itself, and nginx does something else. */
const troupeRefuses =
  (status: number, applies: (request: Request) => boolean): Predicate =>
  ({ aspect, troupe, request }) =>
    aspect === 'route' && troupe.status === status && !troupe.forwarded && applies(request);

/** nginx refuses the request before it selects a rule, and Troupe handles it like any other. */
const nginxRefuses =
  (status: number, applies: (request: Request) => boolean): Predicate =>
  ({ aspect, nginx, request }) =>
    aspect === 'route' && nginx.status === status && applies(request);

const any =
  (...predicates: Predicate[]): Predicate =>
  (difference) =>
    predicates.some((applies) => applies(difference));

/** Whether the path, however often it is decoded, contains the last word of a guarded path of its host. */
function mentionsGuardedPath(request: Request): boolean {
  const text = percentDecode(percentDecode(percentDecode(pathOf(request.target)))).toLowerCase();
  return sitesOf(request)
    .filter(hasAccessRule)
    .some(({ path }) =>
      text.includes(
        path
          .toLowerCase()
          .match(/[a-z]{3,}/g)
          ?.at(-1) ?? '',
      ),
    );
}

/** The examples are the spellings that ordinary clients send. They must never count as ambiguous. */
const isOrdinary = (request: Request): boolean =>
  sitesOf(request).some(({ examples }) => examples.includes(pathOf(request.target)));

export const KNOWN_DIFFERENCES: Readonly<Record<string, Predicate>> = {
  'a path that a backend could read as a guarded one gets 400': ({ aspect, troupe, request }) =>
    aspect === 'route' &&
    headerValues(troupe.headers, 'x-troupe-edge')[0] === 'ambiguous-path' &&
    mentionsGuardedPath(request) &&
    !isOrdinary(request),
  'a target with a fragment gets 400': troupeRefuses(400, ({ target }) => target.includes('#')),
  'a Host that is not a name or an address with an optional port gets 400': troupeRefuses(400, (request) =>
    [...valuesOf(request, 'host'), authorityOf(request)].some((host) => host !== undefined && !isValidHost(host)),
  ),
  'the host of an absolute target replaces the Host header': any(
    ({ aspect, ofTroupe, request }) =>
      /^request header (x-forwarded-)?host$/.test(aspect) &&
      [ofTroupe, `${ofTroupe}:80`].includes(authorityOf(request) ?? ''),
    ({ aspect, ofNginx, ofTroupe, request }) =>
      aspect === 'response header location' &&
      ofTroupe.startsWith(
        ofNginx.replace(`//${valuesOf(request, 'host')[0]?.trim()}/`, `//${authorityOf(request)}/`),
      ) &&
      authorityOf(request) !== undefined,
    nginxRefuses(400, (request) => {
      const authority = authorityOf(request);
      const hosts = valuesOf(request, 'host');
      return authority !== undefined && (authority.includes('_') || hosts.length !== 1 || !hosts.every(isValidHost));
    }),
  ),
  'more than 256 headers, or a header name of more than 255 bytes, gets 400': troupeRefuses(
    400,
    ({ headers }) => headers.length > 256 || headers.some(([name]) => name.length > 255),
  ),
  'the size limit applies to the whole head, not to each line': any(
    nginxRefuses(414, ({ target }) => target.length > 8_000),
    nginxRefuses(400, (request) => headBytes(request) > 8_192),
  ),
  'a tab before or after the target is read as a space': nginxRefuses(400, ({ target }) => /^\t|\t$/.test(target)),
  'TRACE and methods in lower case are routed': any(
    nginxRefuses(405, ({ method }) => method === 'TRACE'),
    nginxRefuses(400, ({ method }) => /[a-z]/.test(method)),
  ),
  'folded lines, tabs around Host, and repeated Host, Content-Length or Authorization headers are accepted':
    nginxRefuses(
      400,
      (request) =>
        request.headers.some(([, value]) => value.includes('\r\n ')) ||
        valuesOf(request, 'host').some((host) => host.endsWith('\t')) ||
        ['host', 'content-length'].some(
          (name) => valuesOf(request, name).length > 1 && new Set(valuesOf(request, name)).size === 1,
        ) ||
        valuesOf(request, 'authorization').length > 1,
    ),
  'chunked encoding with Content-Length or HTTP/1.0 is accepted': nginxRefuses(
    400,
    (request) =>
      has(request, 'transfer-encoding') && (has(request, 'content-length') || request.version === 'HTTP/1.0'),
  ),
  'a GET with a body gets 413 in HTTP/1.0': troupeRefuses(
    413,
    ({ method, version, body }) => method === 'GET' && version === 'HTTP/1.0' && body !== '',
  ),
  'an unknown transfer coding gets 422 instead of 501': troupeRefuses(422, (request) =>
    valuesOf(request, 'transfer-encoding').some((codings) => codings.includes(',')),
  ),
  'a Prefix path with a trailing slash also matches without it, instead of redirecting': nginxRefuses(301, (request) =>
    sitesOf(request).some(({ path, pathType }) => pathType === 'Prefix' && path === `${routedPath(request)}/`),
  ),
  'an unguarded ImplementationSpecific path matches whole segments': ({
    aspect,
    nginx: { forwarded },
    troupe,
    request,
  }) =>
    aspect === 'route' &&
    troupe.status === 404 &&
    forwarded?.site.pathType === 'ImplementationSpecific' &&
    !usesRegex(forwarded.site) &&
    !`${routedPath(request)}/`.startsWith(`${forwarded.site.path}/`),
  'a rewrite keeps the percent-encoding that the client used': ({ aspect, ofNginx, ofTroupe, troupe: { forwarded } }) =>
    aspect === 'target' && usesRegex(forwarded!.site) && readTarget(ofNginx) === readTarget(ofTroupe),
  'a capture group continues past an encoded line feed': ({ aspect, ofTroupe, troupe: { forwarded } }) =>
    aspect === 'target' && usesRegex(forwarded!.site) && ofTroupe.includes('%0A'),
  'redirects keep the query': ({ aspect, ofNginx, ofTroupe, request }) =>
    aspect === 'response header location' &&
    ofTroupe === ofNginx + (ofNginx.includes('?') ? '&' : '?') + request.target.replace(/^[^?]*\?/, ''),
  'the redirect to HTTPS keeps a trailing slash, normalizes the host and names the HTTPS port': ({
    aspect,
    ofNginx,
    ofTroupe,
    troupe,
  }) => {
    const normalize = (url: string) =>
      url.replace(/^https:\/\/[^/]+/, (origin) => origin.toLowerCase().replace(/\.?(:\d+)?$/, ''));
    return (
      aspect === 'response header location' &&
      troupe.status === 308 &&
      [ofNginx, `${ofNginx}/`].map(normalize).includes(normalize(ofTroupe))
    );
  },
  "the client's Forwarded header is removed": ({ aspect, ofTroupe }) =>
    aspect === 'request header forwarded' && ofTroupe === '',
  'an upgrade to h2c, or in a request with a body, is ignored': ({ aspect, ofNginx, ofTroupe, request }) =>
    aspect === 'request header upgrade' && ofTroupe === '' && (ofNginx === 'h2c' || request.body !== ''),
  'an HTTP/1.0 request without Host is forwarded without one': ({ aspect, ofNginx, request }) =>
    /^request header (x-forwarded-)?host$/.test(aspect) && ofNginx === '_' && !has(request, 'host'),
  'Expect, Keep-Alive and TE reach the backend': ({ aspect, ofNginx }) =>
    ofNginx === '' && /^request header (expect|keep-alive|te)$/.test(aspect),
};
