/** Tests probes over real loopback sockets. */
import { createServer as createHttpServer, type RequestListener } from 'node:http';
import { createServer, type AddressInfo } from 'node:net';
import test, { type ExecutionContext } from 'ava';
import { NetworkProbeTransport } from '../../../../node-agent/probes/network-probe-transport.js';

const transport = new NetworkProbeTransport();

test('a connection that came in time counts, though this process was too busy to see it before the deadline', async (t) => {
  const server = createServer((socket) => socket.destroy());
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  const connected = transport.tcp('127.0.0.1', port, 20);
  for (const end = performance.now() + 60; performance.now() < end; );
  await t.notThrowsAsync(connected);
  await new Promise((resolve) => server.close(resolve));
});

test('a server that accepts and stays silent fails at the deadline, in the words of the kubelet', async (t) => {
  const server = createServer((socket) => socket.resume());
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  const asked = transport.http({ scheme: 'http', host: '127.0.0.1', port, path: '/', headers: [], timeoutMs: 30 });
  await t.throwsAsync(asked, {
    message: 'context deadline exceeded (Client.Timeout exceeded while awaiting headers)',
  });
  await new Promise((resolve) => server.close(resolve));
});

async function serving(t: ExecutionContext, listener: RequestListener): Promise<number> {
  const server = createHttpServer(listener);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.teardown(() => server.close());
  return (server.address() as AddressInfo).port;
}

const request = { scheme: 'http', host: '127.0.0.1', path: '/', headers: [], timeoutMs: 5_000 } as const;

test('who leads in a circle is not healthy: the tenth redirect fails', async (t) => {
  let asked = 0;
  const port = await serving(t, (_, answer) => {
    asked++;
    answer.writeHead(302, { location: `/${asked}` }).end();
  });
  await t.throwsAsync(transport.http({ ...request, port }), { message: 'stopped after 10 redirects' });
  t.is(asked, 10);
});

test('who is asked by TLS and speaks none is told in the words by which a hook is asked again', async (t) => {
  const port = await serving(t, (_, answer) => answer.end());
  await t.throwsAsync(transport.http({ ...request, scheme: 'https', port }), {
    message: 'http: server gave HTTP response to HTTPS client',
  });
});

test('a response whose header lines end in a bare LF is a success, as for the kubelet', async (t) => {
  const port = await serving(t, ({ socket }) => socket.end('HTTP/1.1 200 OK\nContent-Length: 2\n\nok'));
  t.like(await transport.http({ ...request, port }), { status: 200, body: 'ok' });
});
