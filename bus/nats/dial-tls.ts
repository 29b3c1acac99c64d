/** Opens a TLS connection, directly or through an HTTP CONNECT proxy. */
import { once } from 'node:events';
import { request } from 'node:http';
import { connect as connectTcp, isIP, type Socket } from 'node:net';
import { type ConnectionOptions, connect as connectTls, type TLSSocket } from 'node:tls';
import { chooseProxy, type Endpoint, formatEndpoint, type HttpsProxy, type ProxyVariables } from './https-proxy.js';

/** Enough for several lost SYNs at a round trip of three seconds. */
const TCP_TIMEOUT_MS = 10_000;

export interface DialOptions {
  readonly tls: ConnectionOptions;
  readonly proxy?: ProxyVariables | undefined;
  /** Aborts the attempt. It has no effect on the established connection. */
  readonly signal: AbortSignal;
  /** The limit for the TCP handshake alone, so that an unreachable server is skipped early. */
  readonly tcpTimeoutMs?: number | undefined;
}

/** Resolves after the TLS handshake, which is end to end also through a proxy. Rejects with one line. */
export async function dialTls(target: Endpoint, options: DialOptions): Promise<TLSSocket> {
  const proxy = chooseProxy(options.proxy, target);
  const socket = await (proxy ? dialThrough(proxy, target, options) : dialTcp(target, options));
  return startTls(socket, target, options.tls, options.signal);
}

async function dialTcp({ hostname, port }: Endpoint, options: DialOptions): Promise<Socket> {
  const { signal, tcpTimeoutMs = TCP_TIMEOUT_MS } = options;
  // Node's default gives each address of a name 250 ms, which no satellite link can meet.
  const socket = connectTcp({ host: hostname, port, noDelay: true, autoSelectFamilyAttemptTimeout: tcpTimeoutMs / 2 });
  const timer = setTimeout(() => socket.destroy(new Error('connection timed out')), tcpTimeoutMs);
  return established(socket, 'connect', signal).finally(() => clearTimeout(timer));
}

function startTls(socket: Socket, { hostname }: Endpoint, tls: ConnectionOptions, signal: AbortSignal) {
  const name = isIP(hostname) ? {} : { servername: hostname };
  return established(connectTls({ ...tls, ...name, host: hostname, socket }), 'secureConnect', signal);
}

async function established<T extends Socket>(socket: T, event: string, signal: AbortSignal): Promise<T> {
  socket.on('error', () => {}); // Later errors also close the socket, which its user notices.
  try {
    await once(socket, event, { signal });
    return socket;
  } catch (error) {
    socket.destroy();
    if (signal.aborted) throw new Error('connection timed out');
    throw error instanceof AggregateError ? error.errors[0] : error;
  }
}

async function dialThrough(proxy: HttpsProxy, target: Endpoint, options: DialOptions): Promise<Socket> {
  const { signal } = options;
  let socket: Socket | undefined;
  try {
    socket = await dialTcp(proxy, options);
    if (proxy.isTls) socket = await startTls(socket, proxy, {}, signal);
    const path = formatEndpoint(target);
    const headers = { host: path, ...(proxy.authorization && { 'proxy-authorization': proxy.authorization }) };
    const sent = request({ method: 'CONNECT', path, headers, createConnection: () => socket });
    sent.on('error', () => {}).end();
    const [{ statusCode }] = await once(sent, 'connect', { signal });
    if (statusCode === 407) throw new Error('status 407; check the user and password in HTTPS_PROXY');
    if (statusCode < 200 || statusCode > 299) throw new Error(`status ${statusCode} for CONNECT ${path}`);
    return socket;
  } catch (error) {
    socket?.destroy();
    const cause = signal.aborted ? 'connection timed out' : (error as Error).message;
    throw new Error(`proxy ${formatEndpoint(proxy)}: ${cause}`);
  }
}
