/** Makes one HTTPS request on behalf of this process, or a plain HTTP request if the URL starts with `http:`. */
import { type IncomingHttpHeaders, type OutgoingHttpHeaders, request } from 'node:http';
import type { Duplex } from 'node:stream';
import type { ConnectionOptions } from 'node:tls';
import type { Bus } from '../../bus/bus.js';
import { type HttpRoute, routeHttp, startTls } from '../../bus/dial/dial.js';
import { USER_AGENT } from '../../schemas/release.js';
import { processProxy } from '../process/process-proxy.js';
import { connectTo, type Destination } from './destination.js';
import type { ConnectionPool } from './connection-pool.js';
import { parseRequestUrl } from './request-url.js';

/** PEM-encoded TLS settings for both sides. If `ca` is absent, the system's root CAs are used. */
export type TlsIdentity = Pick<ConnectionOptions, 'ca' | 'cert' | 'key' | 'rejectUnauthorized' | 'servername'>;

export interface UrlCall {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /**
   * The configured URL, which error messages show. The server's certificate is verified against its host, even if `to`
   * is a different address, unless `tls` has a `servername`.
   */
  readonly url: string;
  /** Replaces the process's proxy variables. */
  readonly proxyUrl?: string | undefined;
  /** The connection pool. With a pool, the request must be safe to retry. Without one, it uses a new connection. */
  readonly pool?: ConnectionPool;
  readonly tls: TlsIdentity;
  readonly headers?: OutgoingHttpHeaders;
  readonly body?: Uint8Array;
  /** The timeout for the whole call, from connecting to the last byte of the response. */
  readonly timeoutMs: number;
  readonly responseBytesMax?: number;
  /** Closes the connection without a request, and resolves with the status 204. */
  readonly onlyConnects?: boolean | undefined;
}

export interface HttpsCall extends UrlCall {
  /** A destination in the cluster, for which no proxy is used. Defaults to the URL's host. */
  readonly to?: Destination | undefined;
  /** Fallbacks that are tried in order if connecting to `to` fails. */
  readonly others?: readonly Destination[] | undefined;
}

export interface HttpsResponse {
  readonly status: number;
  readonly headers?: IncomingHttpHeaders;
  readonly body: Buffer;
}

/** Far larger than the largest page of a list. */
const ANSWER_BYTES_MAX = 64 * 1024 * 1024;

const REFUSAL_MS = 500;

/** No response was received, so the request may be retried once. */
class UnansweredError extends Error {}

interface Route extends Partial<Omit<HttpRoute, 'dial'>> {
  /** Distinguishes the route's connections in the pool. */
  readonly via: Destination | string | undefined;
  readonly dial: (options: { readonly signal: AbortSignal }) => Promise<Duplex>;
}

/**
 * Calls the URL's host, through a proxy if one applies. Follows no redirect. Rejects with an Error worded like those of
 * Go's HTTP client, which Kubernetes users recognize.
 */
export const callUrl = (call: UrlCall): Promise<HttpsResponse> =>
  withDeadline(call, (signal) => {
    const url = parseRequestUrl(call.url);
    const route = routeHttp(url, url.scheme === 'http' ? undefined : call.tls, call.proxyUrl ?? processProxy());
    return requestWithFallbacks({ ...route, via: call.proxyUrl }, [], call, signal);
  });

/** Like `callUrl`, for a server that may be in the cluster. */
export function httpsCall(bus: Pick<Bus, 'openStream'>, call: HttpsCall): Promise<HttpsResponse> {
  const { to, others = [] } = call;
  if (!to) return callUrl(call);
  const routeTo = (via: Destination): Route => ({
    via,
    // Through a node's agent, a pod's refusal shows only during the handshake.
    async dial({ signal }) {
      const { hostname, scheme } = parseRequestUrl(call.url);
      const socket = await connectedBefore(signal, connectTo(bus, via));
      socket.on('error', () => undefined); // The TLS socket or the request reports the error.
      return scheme === 'http' ? socket : startTls(socket, hostname, call.tls, signal);
    },
  });
  return withDeadline(call, (signal) => requestWithFallbacks(routeTo(to), others.map(routeTo), call, signal));
}

async function withDeadline(
  call: UrlCall,
  send: (signal: AbortSignal) => Promise<HttpsResponse>,
): Promise<HttpsResponse> {
  const signal = AbortSignal.timeout(call.timeoutMs);
  try {
    return await send(signal);
  } catch (error) {
    const verb = call.method[0] + call.method.slice(1).toLowerCase();
    const isLate = signal.aborted && (error as NodeJS.ErrnoException).code === 'ETIMEDOUT';
    throw new Error(`${verb} "${call.url}": ${describeError(isLate ? signal.reason : error)}`);
  }
}

async function requestWithFallbacks(
  route: Route,
  others: readonly Route[],
  call: UrlCall,
  signal: AbortSignal,
): Promise<HttpsResponse> {
  const { scheme, host } = parseRequestUrl(call.url);
  const key = JSON.stringify([route.via, scheme, host, call.tls]);
  const idle = call.pool?.take(key);
  try {
    if (idle) return await sendRequest(idle, key, route, call, signal);
  } catch (error) {
    call.pool?.closeAll(key);
    // The server may have closed the idle connection just as the request was sent.
    if (!(error instanceof UnansweredError)) throw error;
  }
  const [next, ...rest] = others;
  return route.dial({ signal }).then(
    (socket) => (call.onlyConnects ? hangUp(socket) : sendRequest(socket, key, route, call, signal)),
    (error: unknown) =>
      next && !signal.aborted ? requestWithFallbacks(next, rest, call, signal) : Promise.reject(error),
  );
}

/** Waits briefly, because a node's agent passes on a pod's refusal only after it has opened the stream. */
function hangUp(socket: Duplex): Promise<HttpsResponse> {
  const ended = new Promise<HttpsResponse>((resolve, reject) => {
    const refuse = (): void => reject(new Error('the server closed the connection'));
    socket.on('error', reject).on('end', refuse).on('close', refuse).resume();
    AbortSignal.timeout(REFUSAL_MS).addEventListener('abort', () => resolve({ status: 204, body: Buffer.alloc(0) }));
  });
  return ended.finally(() => socket.destroy());
}

/** Rejects when the signal aborts, and closes a connection that is established after that. */
function connectedBefore(deadline: AbortSignal, connecting: Promise<Duplex>): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    const giveUp = () => reject(deadline.reason as Error);
    deadline.addEventListener('abort', giveUp);
    connecting
      .finally(() => deadline.removeEventListener('abort', giveUp))
      .then((socket) => (deadline.aborted ? socket.destroy() : resolve(socket)), reject);
  });
}

function sendRequest(
  socket: Duplex,
  key: string,
  route: Route,
  call: UrlCall,
  signal: AbortSignal,
): Promise<HttpsResponse> {
  const { method, url, headers, body, pool, responseBytesMax = ANSWER_BYTES_MAX } = call;
  return new Promise((resolve, reject) => {
    const { host, target } = parseRequestUrl(url);
    const length = body ? { 'content-length': body.length } : {};
    const sent = request({
      createConnection: () => socket,
      method,
      path: (route.pathPrefix ?? '') + target,
      headers: {
        host,
        'user-agent': USER_AGENT,
        ...route.headers,
        ...headers,
        ...length,
        ...(pool && { connection: 'keep-alive' }),
      },
      signal,
      // Go accepts header lines that end in a bare LF, and Node only with this option. No header is forwarded.
      insecureHTTPParser: true,
    });
    let isAnswered = false;
    // Node emits `free` after the response, unless the server announced that it closes the connection.
    if (pool) socket.once('free', () => pool.release(key, socket));
    sent.on('error', (error) => {
      socket.destroy();
      reject(isAnswered || signal.aborted ? error : new UnansweredError(describeError(error)));
    });
    sent.on('response', (response) => {
      isAnswered = true;
      const chunks: Buffer[] = [];
      let size = 0;
      response.on('data', (chunk: Buffer) => {
        size += chunk.length;
        if (size > responseBytesMax) sent.destroy(new Error(`the response is larger than ${responseBytesMax} bytes`));
        else chunks.push(chunk);
      });
      response.on('error', reject);
      response.on('end', () => {
        if (!pool) socket.destroy();
        resolve({ status: response.statusCode ?? 0, headers: response.headers, body: Buffer.concat(chunks) });
      });
    });
    sent.end(body);
  });
}

const unknownCaCodes = [
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'DEPTH_ZERO_SELF_SIGNED_CERT',
];

function describeError(error: Error & { code?: string; address?: string; port?: number }): string {
  const { code = '', address, port, name, message } = error;
  if (code === 'ECONNREFUSED') return `dial tcp ${address}:${port}: connect: connection refused`;
  if (name === 'TimeoutError' || name === 'AbortError') return 'context deadline exceeded';
  if (unknownCaCodes.includes(code))
    return 'tls: failed to verify certificate: x509: certificate signed by unknown authority';
  return message;
}
