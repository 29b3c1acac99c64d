/** Turns a connection to a proxy into one to the target, with HTTP CONNECT or SOCKS5. The proxy resolves the name. */
import { on, once } from 'node:events';
import { type OutgoingHttpHeaders, request } from 'node:http';
import { isIPv4, type Socket } from 'node:net';
import { type Endpoint, formatEndpoint, type ProxyServer } from './proxy.js';

export const proxyHeaders = ({ login }: ProxyServer): OutgoingHttpHeaders =>
  login ? { 'proxy-authorization': `Basic ${Buffer.from(login.join(':')).toString('base64')}` } : {};

export async function openTunnel(socket: Socket, proxy: ProxyServer, to: Endpoint, signal: AbortSignal): Promise<void> {
  if (proxy.scheme === 'socks5') return openSocksTunnel(socket, proxy, to, signal);
  const path = formatEndpoint(to);
  const headers = { host: path, ...proxyHeaders(proxy) };
  const sent = request({ method: 'CONNECT', path, headers, createConnection: () => socket });
  sent.on('error', () => {}).end();
  const [{ statusCode }] = await once(sent, 'connect', { signal });
  if (statusCode === 407) throw new Error(`status 407; check the user and password in ${proxy.source}`);
  if (statusCode < 200 || statusCode > 299) throw new Error(`status ${statusCode} for CONNECT ${path}`);
}

/** From RFC 1928 and RFC 1929. */
const SOCKS = { version: 5, noLogin: 0, login: 2, loginVersion: 1, connect: 1, ipv4: 1, name: 3, ipv6: 4 };
const SOCKS_FAILURES: Readonly<Record<number, string>> = {
  2: 'not allowed',
  3: 'network unreachable',
  4: 'host unreachable',
  5: 'connection refused',
};

async function openSocksTunnel(socket: Socket, proxy: ProxyServer, to: Endpoint, signal: AbortSignal): Promise<void> {
  const exchange = (bytes: readonly number[], replyBytes: number): Promise<Buffer> => {
    socket.write(Buffer.from(bytes));
    return readBytes(socket, replyBytes, signal);
  };
  const { login, source } = proxy;
  const methods = login ? [SOCKS.noLogin, SOCKS.login] : [SOCKS.noLogin];
  const [version, method] = await exchange([SOCKS.version, methods.length, ...methods], 2);
  if (version !== SOCKS.version) throw new Error(`not a SOCKS5 proxy; check ${source}`);
  const isAccepted =
    login && method === SOCKS.login
      ? (await exchange([SOCKS.loginVersion, ...login.flatMap(withLength)], 2))[1] === 0
      : method === SOCKS.noLogin;
  if (!isAccepted) throw new Error(`login refused; check the user and password in ${source}`);
  const { hostname, port } = to;
  const host = isIPv4(hostname)
    ? [SOCKS.ipv4, ...hostname.split('.').map(Number)]
    : [SOCKS.name, ...withLength(hostname)];
  const [, status = 1, , type] = await exchange([SOCKS.version, SOCKS.connect, 0, ...host, port >> 8, port & 255], 4);
  if (status !== 0) throw new Error(`${SOCKS_FAILURES[status] ?? `SOCKS5 error ${status}`} for ${formatEndpoint(to)}`);
  // The reply ends with the proxy's own address and port.
  const addressBytes = type === SOCKS.name ? (await readBytes(socket, 1, signal))[0]! : type === SOCKS.ipv6 ? 16 : 4;
  await readBytes(socket, addressBytes + 2, signal);
}

function withLength(text: string): number[] {
  const bytes = Buffer.from(text);
  if (bytes.length > 255) throw new Error('SOCKS5 allows at most 255 bytes in a host name, user or password');
  return [bytes.length, ...bytes];
}

async function readBytes(socket: Socket, count: number, signal: AbortSignal): Promise<Buffer> {
  let bytes: Buffer | null = socket.read(count);
  if (!bytes && socket.readable)
    for await (const _ of on(socket, 'readable', { signal, close: ['close'] })) {
      bytes = socket.read(count);
      if (bytes) break;
    }
  if (bytes?.length !== count) throw new Error('the connection was closed');
  return bytes;
}
