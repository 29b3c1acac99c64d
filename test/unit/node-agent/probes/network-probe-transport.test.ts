/** Tests probes over real loopback sockets. */
import { createServer as createHttpServer, type RequestListener } from 'node:http';
import { createServer, type AddressInfo } from 'node:net';
import test, { type ExecutionContext } from 'ava';
import { NetworkProbeTransport } from '../../../../node-agent/probes/network-probe-transport.js';

const transport = new NetworkProbeTransport();

test('a connection made before the deadline succeeds, even if the event loop was blocked past it', async (t) => {
  const server = createServer((socket) => socket.destroy());
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  const connected = transport.tcp('127.0.0.1', port, 20);
  for (const end = performance.now() + 60; performance.now() < end;);
  await t.notThrowsAsync(connected);
  await new Promise((resolve) => server.close(resolve));
});

test('a server that accepts but never responds fails at the deadline with the kubelet message', async (t) => {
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

test('a redirect loop fails at the tenth redirect', async (t) => {
  let asked = 0;
  const port = await serving(t, (_, answer) => {
    asked++;
    answer.writeHead(302, { location: `/${asked}` }).end();
  });
  await t.throwsAsync(transport.http({ ...request, port }), { message: 'stopped after 10 redirects' });
  t.is(asked, 10);
});

test('an HTTPS request to an HTTP server fails with the message that triggers the hook fallback', async (t) => {
  const port = await serving(t, (_, answer) => answer.end());
  await t.throwsAsync(transport.http({ ...request, scheme: 'https', port }), {
    message: 'http: server gave HTTP response to HTTPS client',
  });
});

test('a response whose header lines end in a bare LF is a success, as for the kubelet', async (t) => {
  const port = await serving(t, ({ socket }) => socket.end('HTTP/1.1 200 OK\nContent-Length: 2\n\nok'));
  t.like(await transport.http({ ...request, port }), { status: 200, body: 'ok' });
});
