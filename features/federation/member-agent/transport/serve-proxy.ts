/**
 * Serves the requests that the hub's users make to this member. The agent parses each one and makes it again, always as
 * the user under a fixed prefix, so that not even the hub can use the agent's own permissions or name a local user.
 */
import { createServer } from 'node:http';
import { isIP } from 'node:net';
import type { Duplex } from 'node:stream';
import type { Bus, Subscription } from '../../../../bus/bus.js';
import { endpointOf } from '../../../../bus/dial/proxy.js';
import { toDuplex } from '../../../../bus/stream-duplex.js';
import { memberStreamSubject } from '../../../../bus/subjects.js';
import type { ApiRequest, RequestHandler, ResponseHeaders } from '../../../../gateway/api-request.js';
import { exchangeH1, upgradeH1 } from '../../../../gateway/http/h1-exchange.js';
import { StreamingResponses } from '../../../../gateway/http/streaming-responses.js';
import type { ProxyCall } from '../../../../gateway/proxy-port.js';
import { errorResponse } from '../../../../gateway/respond.js';
import { HttpProxy } from '../../../../gateway/streams/proxy/http-proxy.js';
import { BadRequestError, StatusError } from '../../../../schemas/errors.js';
import { IMPERSONATION_PREFIX } from '../../../../schemas/federation/membership.js';
import type { MemberStreamOpen } from '../../../../schemas/messages/member-link.js';
import { streamChannel } from '../../../../schemas/messages/node-link.js';
import type { ApiEndpoint } from '../../../../client/transport/api-endpoint.js';

/** Above the gateway's limit, so that a long selector or command passes. */
const HEADERS_BYTES_MAX = 128 * 1_024;

/** HTTP drops whitespace at the end of a header, which would turn one user into another. */
function prefixed(name: unknown): string {
  if (typeof name !== 'string' || !/^\P{Cc}*[^\p{Cc}\s]$/u.test(name) || !name.isWellFormed())
    throw new BadRequestError(`the name ${JSON.stringify(name)} cannot be passed to a member`);
  return Buffer.from(IMPERSONATION_PREFIX + name).toString('latin1');
}

/** Throws BadRequestError. */
export function impersonationHeaders(open: unknown): ResponseHeaders {
  const { user, groups } = (open ?? {}) as Partial<MemberStreamOpen>;
  return { 'impersonate-user': prefixed(user), 'impersonate-group': Array.isArray(groups) ? groups.map(prefixed) : [] };
}

/** Behind a path prefix, dot segments could reach another cluster. Servers differ in what they decode and split at. */
const isPlainPath = (target: string): boolean =>
  target.startsWith('/') && !/(\/|\\|%2f|%5c)(\.|%2e){2}(\/|\\|%2f|%5c|[;#]|$)/i.test(target.split('?')[0]!);

async function callOf(endpoint: ApiEndpoint, open: unknown, request: ApiRequest): Promise<ProxyCall> {
  const { url, tls, authorization, impersonation, dial } = await endpoint();
  // A request can impersonate only once, and replacing the kubeconfig's user would lift its limits.
  if (impersonation)
    throw new StatusError(
      403,
      'Forbidden',
      "the member's agent cannot forward requests, because its kubeconfig has `as`: give it credentials of its own",
    );
  const server = new URL(url);
  const { hostname: address, port } = endpointOf(server);
  const base = server.pathname.replace(/\/$/, '');
  if (!isPlainPath(request.target)) throw new BadRequestError('invalid path');
  const names = { host: address, servername: tls.servername ?? (isIP(address) ? '' : address) };
  return {
    request,
    target: { address, port, dial, isTls: server.protocol === 'https:', tls: { ...tls, ...names }, host: server.host },
    prefix: '',
    path: base + request.target,
    identityHeaders: { host: server.host, ...(authorization && { authorization }), ...impersonationHeaders(open) },
  };
}

export function serveProxy(bus: Bus, name: string, endpoint: ApiEndpoint): Subscription {
  const proxy = new HttpProxy(bus);
  const handlers = new WeakMap<Duplex, RequestHandler>();
  const streaming = new StreamingResponses();
  const server = createServer({ maxHeaderSize: HEADERS_BYTES_MAX }, (message, response) =>
    exchangeH1(handlers.get(message.socket)!, message, response, undefined, streaming),
  );
  server.on(
    'upgrade',
    (message, socket, head) => void upgradeH1(handlers.get(socket)!, message, socket, head, undefined),
  );
  return bus.serveStreams(memberStreamSubject(name), (open, stream) => {
    const socket = toDuplex(stream, streamChannel.data).on('error', () => {});
    handlers.set(socket, {
      isProxied: () => true,
      handle: (request) =>
        callOf(endpoint, open, request)
          .then((call) => proxy.pass(call))
          .catch(errorResponse),
      upgrade: async (request, ...rest) => proxy.upgrade(await callOf(endpoint, open, request), ...rest),
    });
    server.emit('connection', socket);
  });
}
