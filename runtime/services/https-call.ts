/** Makes one HTTPS request on behalf of this process, or a plain HTTP request if the URL starts with `http:`. */
import { once } from 'node:events';
import { type OutgoingHttpHeaders, request } from 'node:http';
import { isIP } from 'node:net';
import type { Duplex } from 'node:stream';
import { connect as tlsConnect, type ConnectionOptions } from 'node:tls';
import type { Bus } from '../../bus/bus.js';
import { connectTo, type Destination } from './destination.js';
import type { ConnectionPool } from './connection-pool.js';
import { parseRequestUrl } from './request-url.js';

/** PEM-encoded TLS settings for both sides. If `ca` is absent, the system's root CAs are used. */
export type TlsIdentity = Pick<ConnectionOptions, 'ca' | 'cert' | 'key' | 'rejectUnauthorized' | 'servername'>;

/** Go trusts every certificate of a CA bundle, also an intermediate or the server's own. OpenSSL trusts only roots. */
export const withPartialTrustChain = (tls: TlsIdentity): ConnectionOptions => ({
  ...tls,
  allowPartialTrustChain: Boolean(tls.ca),
});

export interface HttpsCall {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /**
   * The configured URL, which error messages show. The server's certificate is verified against its host, even if `to`
   * is a different address, unless `tls` has a `servername`.
   */
  readonly url: string;
  readonly to: Destination;
  /** Fallbacks that are tried in order if connecting to `to` fails. */
  readonly others?: readonly Destination[] | undefined;
  /** The connection pool. With a pool, the request must be safe to retry. Without one, it uses a new connection. */
  readonly pool?: ConnectionPool;
  readonly tls: TlsIdentity;
  readonly headers?: OutgoingHttpHeaders;
  readonly body?: Uint8Array;
  /** The timeout for the whole call, from connecting to the last byte of the response. */
  readonly timeoutMs: number;
  readonly responseBytesMax?: number;
}

export interface HttpsResponse {
  readonly status: number;
  readonly body: Buffer;
}

/** Far larger than the largest page of a list. */
const ANSWER_BYTES_MAX = 64 * 1024 * 1024;

/** No response was received, so the request may be retried once. */
class UnansweredError extends Error {}

/** Rejects with an Error worded like those of Go's HTTP client, which Kubernetes users recognize. */
export async function httpsCall(bus: Pick<Bus, 'openStream'>, call: HttpsCall): Promise<HttpsResponse> {
  const timeoutSignal = AbortSignal.timeout(call.timeoutMs);
  try {
    return await requestWithFallbacks(call.to, call.others ?? [], { bus, call, timeoutSignal });
  } catch (error) {
    const verb = call.method[0] + call.method.slice(1).toLowerCase();
    throw new Error(`${verb} "${call.url}": ${describeError(error as Error)}`);
  }
}

interface CallContext {
  readonly bus: Pick<Bus, 'openStream'>;
  readonly call: HttpsCall;
  readonly timeoutSignal: AbortSignal;
}

async function requestWithFallbacks(
  to: Destination,
  others: readonly Destination[],
  calling: CallContext,
): Promise<HttpsResponse> {
  const { call, timeoutSignal } = calling;
  const { scheme, host } = parseRequestUrl(call.url);
  const key = JSON.stringify([to, scheme, host, call.tls]);
  const idle = call.pool?.take(key);
  try {
    if (idle) return await sendRequest(idle, key, call, timeoutSignal);
  } catch (error) {
    call.pool?.closeAll(key);
    // The server may have closed the idle connection just as the request was sent.
    if (!(error instanceof UnansweredError)) throw error;
  }
  const [next, ...rest] = others;
  return openConnection(to, calling).then(
    (socket) => sendRequest(socket, key, call, timeoutSignal),
    (error: unknown) =>
      next && !timeoutSignal.aborted ? requestWithFallbacks(next, rest, calling) : Promise.reject(error),
  );
}

/**
 * Connects and waits for the TLS handshake. Through a node's agent, a pod's refusal shows only during the handshake.
 */
async function openConnection(to: Destination, { bus, call, timeoutSignal }: CallContext): Promise<Duplex> {
  const { hostname, scheme } = parseRequestUrl(call.url);
  // A certificate does not name the zone of an IPv6 address.
  const name = call.tls.servername ?? hostname.replace(/%.*/, '');
  const servername = isIP(name) ? '' : name; // SNI does not allow IP addresses.
  const socket = await connectedBefore(timeoutSignal, connectTo(bus, to));
  socket.on('error', () => undefined); // The TLS socket reports the error.
  if (scheme === 'http') return socket;
  // `host` makes Node verify the certificate against the IP address when there is no server name.
  const secured = tlsConnect({ socket, ...withPartialTrustChain(call.tls), host: name, servername });
  secured.on('error', () => undefined); // An idle pooled connection may have no other error listener.
  try {
    await once(secured, 'secureConnect', { signal: timeoutSignal });
    return secured;
  } catch (error) {
    secured.destroy();
    throw error;
  }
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

function sendRequest(socket: Duplex, key: string, call: HttpsCall, signal: AbortSignal): Promise<HttpsResponse> {
  const { method, url, headers, body, pool, responseBytesMax = ANSWER_BYTES_MAX } = call;
  return new Promise((resolve, reject) => {
    const { host, target } = parseRequestUrl(url);
    const length = body ? { 'content-length': body.length } : {};
    const sent = request({
      createConnection: () => socket,
      method,
      path: target,
      headers: { host, ...headers, ...length, ...(pool && { connection: 'keep-alive' }) },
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
        resolve({ status: response.statusCode ?? 0, body: Buffer.concat(chunks) });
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
