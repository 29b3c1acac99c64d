/** Filters the headers of proxied requests and responses, and rewrites the target's links to go through the proxy. */
import type { RequestHeaders, ResponseHeaders } from '../../api-request.js';
import type { ProxyCall } from '../../proxy-port.js';

/** These headers are for one connection only (RFC 9110, 7.6.1). */
const HOP_BY_HOP = new Set([
  'connection',
  'http2-settings',
  'keep-alive',
  'proxy-authenticate',
  'proxy-authorization',
  'proxy-connection',
  'te',
  'trailer',
  'transfer-encoding',
  'upgrade',
]);
/** The gateway handles these headers itself. In particular, the client's credentials must not be forwarded. */
const OWN = new Set(['authorization', 'expect']);
const BEARER_PROTOCOL = 'base64url.bearer.authorization.k8s.io.';

function withoutHops(headers: RequestHeaders): ResponseHeaders {
  const { connection } = headers;
  const named = new Set(
    String(connection ?? '')
      .split(',')
      .map((name) => name.trim().toLowerCase()),
  );
  const kept: ResponseHeaders = {};
  for (const [name, value] of Object.entries(headers)) {
    if (value === undefined || name.startsWith(':') || HOP_BY_HOP.has(name) || named.has(name)) continue;
    kept[name] = typeof value === 'string' ? value : [...value];
  }
  return kept;
}

function withoutToken(protocols: string): string {
  const offered = protocols.split(',').map((protocol) => protocol.trim());
  return offered.filter((protocol) => !protocol.startsWith(BEARER_PROTOCOL)).join(', ');
}

export function requestHeaders({ request, prefix, path, target, identityHeaders }: ProxyCall): ResponseHeaders {
  const headers = withoutHops(request.headers);
  const isOwn = (name: string) => OWN.has(name) || name.startsWith('impersonate-') || name.startsWith('x-remote-');
  for (const name in headers) if (isOwn(name)) delete headers[name];
  const protocols = headers['sec-websocket-protocol'];
  if (typeof protocols === 'string') {
    const others = withoutToken(protocols);
    if (others === '') delete headers['sec-websocket-protocol'];
    else headers['sec-websocket-protocol'] = others;
  }
  headers['host'] = hostOf(request.headers) ?? target.host;
  headers['x-forwarded-uri'] = prefix + (path.split('?', 1)[0] ?? '');
  // Without either header, Node sends the body of a DELETE unframed, as if it were the next request.
  if (request.live?.body && headers['content-length'] === undefined) headers['transfer-encoding'] = 'chunked';
  return { ...headers, ...identityHeaders };
}

function hostOf(headers: RequestHeaders): string | undefined {
  const host = headers['host'] ?? headers[':authority'];
  return typeof host === 'string' ? host : undefined;
}

/**
 * Rewrites `http://10.1.2.3:8080/a/b` and `/a/b` to paths below the proxy. Relative links and other hosts are
 * unchanged.
 */
export function linkThrough({ request, target, prefix }: ProxyCall, link: string): string {
  const [, , host, path = '', rest = ''] = /^(?:([a-z][a-z\d+.-]*:)?\/\/([^/?#]*))?([^?#]*)(.*)/is.exec(link) ?? [];
  const isOurs = host === undefined || host === target.host || host === hostOf(request.headers);
  if (!isOurs || !path.startsWith('/')) return link;
  return (path === prefix || path.startsWith(`${prefix}/`) ? path : prefix + path) + rest;
}

export function responseHeaders(call: ProxyCall, headers: RequestHeaders): ResponseHeaders {
  const kept = withoutHops(headers);
  if (call.identityHeaders) delete kept['audit-id']; // The gateway's response has its own.
  const { location } = kept;
  if (typeof location === 'string') kept['location'] = linkThrough(call, location);
  return kept;
}
