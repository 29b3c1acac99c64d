/** A proxy that sends everything to one port on the loopback address, whatever the client asks for. */
import { once } from 'node:events';
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import net, { type AddressInfo, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { ExecutionContext } from 'ava';

/** Returns the port. The server and its connections end with the test. */
export async function listenForTest(t: ExecutionContext, server: net.Server): Promise<number> {
  const sockets: Socket[] = [];
  server.on('connection', (socket) => sockets.push(socket.on('error', () => {})));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return (server.address() as AddressInfo).port;
}

/** `url` includes the login. `targets` lists what clients asked for. */
export async function forwardProxy(
  t: ExecutionContext,
  port: number,
  scheme: 'http' | 'https' | 'socks5' = 'http',
  tls: https.ServerOptions = {},
): Promise<{ url: string; targets: string[] }> {
  const targets: string[] = [];
  const relay = (client: Duplex, target: string, reply: string): void => {
    targets.push(target);
    client.write(reply);
    const upstream = net.connect(port, '127.0.0.1').on('error', () => client.destroy());
    client.on('error', () => {}).on('close', () => upstream.destroy());
    client.pipe(upstream).pipe(client);
  };
  const serveSocks = async (client: Socket): Promise<void> => {
    const next = async (): Promise<Buffer> => (await once(client, 'data'))[0];
    await next();
    client.write('\x05\x02');
    if (String(await next()) !== '\x01\x04shop\x07@hidden') return void client.end('\x01\x01');
    client.write('\x01\0');
    const asked = await next();
    const host = asked[3] === 1 ? asked.subarray(4, 8).join('.') : String(asked.subarray(5, -2));
    relay(client, `${host}:${asked.readUInt16BE(asked.length - 2)}`, '\x05\0\0\x01\0\0\0\0\0\0');
  };
  const isKnown = ({ headers }: IncomingMessage) => headers['proxy-authorization'] === `Basic ${btoa('shop:@hidden')}`;
  const web: http.Server = scheme === 'https' ? https.createServer(tls) : http.createServer();
  web.on('connect', (request, client) =>
    isKnown(request) ? relay(client, request.url!, 'HTTP/1.1 200 OK\r\n\r\n') : client.end('HTTP/1.1 407 No\r\n\r\n'),
  );
  web.on('request', (request, response) => {
    if (!isKnown(request)) return void response.writeHead(407).end();
    targets.push(request.url!);
    const options = { host: '127.0.0.1', port, method: request.method, path: new URL(request.url!).pathname };
    request.pipe(http.request(options, (answer) => answer.pipe(response.writeHead(answer.statusCode!))));
  });
  const server = scheme === 'socks5' ? net.createServer((client) => void serveSocks(client)) : web;
  return { url: `${scheme}://shop:%40hidden@127.0.0.1:${await listenForTest(t, server)}`, targets };
}
