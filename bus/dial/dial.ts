/**
 * Opens connections to servers, directly or through a proxy. Every function rejects with one line that has a cause and
 * no password. The sockets have a listener for `error`.
 */
import { once } from 'node:events';
import type { OutgoingHttpHeaders } from 'node:http';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { type ConnectionOptions, connect, type TLSSocket } from 'node:tls';
import { clientTlsOptions } from './client-tls.js';
import { dialTcp, type TcpOptions, timedOut } from './dial-tcp.js';
import { chooseProxy, type Endpoint, formatEndpoint, type ProxyServer, type ProxySetting } from './proxy.js';
import { openTunnel, proxyHeaders } from './proxy-tunnel.js';

export interface DialOptions extends TcpOptions {
  readonly tls: ConnectionOptions;
  readonly proxy?: ProxySetting | undefined;
}

/** How HTTP requests reach one server. */
export interface HttpRoute {
  readonly dial: (options: TcpOptions) => Promise<Socket>;
  /** Put this before each request's path, and add `headers`. Both are empty unless a proxy forwards plain HTTP. */
  readonly pathPrefix: string;
  readonly headers: OutgoingHttpHeaders;
}

/** Without `tls`, the route is for plain HTTP. Throws if the proxy's URL is invalid. */
export function routeHttp(target: Endpoint, tls: ConnectionOptions | undefined, setting?: ProxySetting): HttpRoute {
  const proxy = chooseProxy(setting, target, tls ? 'https' : 'http');
  // Proxies usually allow CONNECT only to port 443, and expect plain requests with an absolute URL.
  if (!tls && proxy && proxy.scheme !== 'socks5')
    return {
      dial: (options) => dialProxy(proxy, undefined, options),
      pathPrefix: `http://${formatEndpoint(target).replace(/:80$/, '')}`,
      headers: proxyHeaders(proxy),
    };
  const dial = (options: TcpOptions): Promise<Socket> =>
    tls ? dialTls(target, { ...options, tls, proxy: setting }) : dialStream(target, proxy, options);
  return { dial, pathPrefix: '', headers: {} };
}

/** Resolves after the TLS handshake, which is end to end also through a proxy. */
export async function dialTls(target: Endpoint, options: DialOptions): Promise<TLSSocket> {
  const socket = await dialStream(target, chooseProxy(options.proxy, target), options);
  return startTls(socket, target.hostname, options.tls, options.signal);
}

/**
 * Resolves after the handshake. Closes the socket on failure. Start an HTTP request on it before the event loop turns,
 * because Node.js gives up a request whose socket has unread bytes, such as a session ticket.
 */
export async function startTls(
  socket: Duplex,
  hostname: string,
  tls: ConnectionOptions,
  signal: AbortSignal,
): Promise<TLSSocket> {
  let secured: TLSSocket | undefined;
  try {
    secured = connect({ ...clientTlsOptions(hostname, tls), socket }).on('error', () => {});
    await once(secured, 'secureConnect', { signal });
    return secured;
  } catch (error) {
    (secured ?? socket).destroy();
    if (signal.aborted) throw timedOut();
    // OpenSSL's own message names its source file, and ends in a line feed.
    const { library, reason, code } = error as { library?: string; reason?: string; code?: string };
    throw library && reason ? Object.assign(new Error(`tls: ${reason}`), { code }) : error;
  }
}

/** A TCP connection, or a tunnel through the proxy. */
export const dialStream = (target: Endpoint, proxy: ProxyServer | undefined, options: TcpOptions): Promise<Socket> =>
  proxy ? dialProxy(proxy, target, options) : dialTcp(target, options);

async function dialProxy(proxy: ProxyServer, tunnelTo: Endpoint | undefined, options: TcpOptions): Promise<Socket> {
  const { signal } = options;
  let socket: Socket | undefined;
  try {
    socket = await dialTcp(proxy, options);
    if (proxy.scheme === 'https') socket = await startTls(socket, proxy.hostname, {}, signal);
    if (tunnelTo) await openTunnel(socket, proxy, tunnelTo, signal);
    return socket;
  } catch (error) {
    socket?.destroy();
    throw new Error(`proxy ${formatEndpoint(proxy)}: ${(signal.aborted ? timedOut() : (error as Error)).message}`);
  }
}
