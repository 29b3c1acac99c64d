/** Tests gRPC health checks over a real connection. */
import { createServer, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import test, { type ExecutionContext } from 'ava';
import { checkHealth } from '../../../../node-agent/probes/grpc-health.js';

async function serving(t: ExecutionContext, answer: (stream: ServerHttp2Stream) => void): Promise<string> {
  const server = createServer();
  server.on('stream', (stream: ServerHttp2Stream) => answer(stream));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.teardown(() => server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const never = new AbortController().signal;

for (const [status, said, expected] of [
  [
    '5',
    'unknown service%20%C3%BC',
    'error: health rpc probe failed: rpc error: code = NotFound desc = unknown service ü',
  ],
  ['12', 'no', 'error: this server does not implement the grpc health protocol (grpc.health.v1.Health): no'],
  ['99', '100%, %ff', 'error: health rpc probe failed: rpc error: code = Code(99) desc = 100%, \ufffd'],
] as const)
  test(`gRPC status ${status} is reported with the same message as in Go`, async (t) => {
    const headers = { ':status': 200, 'grpc-status': status, 'grpc-message': said };
    const authority = await serving(t, (stream) => stream.respond(headers, { endStream: true }));
    await t.throwsAsync(checkHealth(authority, '', 1_000, never), { message: expected });
  });

test('a server that accepts the call but never responds is a timeout, not a connection failure', async (t) => {
  const deadline = new AbortController();
  // Once the ping is acknowledged, the client has received the server's settings.
  const authority = await serving(t, (stream) => void stream.session!.ping(() => deadline.abort(new Error('late'))));
  await t.throwsAsync(checkHealth(authority, '', 1_000, deadline.signal), {
    message: 'timeout: health rpc did not complete within 1s',
  });
});
