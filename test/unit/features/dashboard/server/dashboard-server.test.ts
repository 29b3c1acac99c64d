/** The listener's limits and header rules, against an API whose responses the test controls. */
import { createServer, type AddressInfo } from 'node:net';
import { once } from 'node:events';
import test, { type ExecutionContext } from 'ava';
import type { ApiRequest, ResponseSink } from '../../../../../gateway/api-request.js';
import type { Backend } from '../../../../../features/dashboard/server/backend.js';
import { DashboardServer } from '../../../../../features/dashboard/server/dashboard-server.js';
import { LinkSessions } from '../../../../../features/dashboard/server/link-sessions.js';
import { SESSION_TTL_MS } from '../../../../../features/dashboard/server/sessions.js';
import { bytesResponse } from '../../../../../gateway/respond.js';
import { SystemRandom } from '../../../../../runtime/process/random.js';
import { CLOSE_UNAUTHORIZED, dashboardPaths, STREAM_WINDOW_BYTES } from '../../../../../schemas/dashboard/protocol.js';
import { DashboardClient } from '../../../../harness/cluster/dashboard-client.js';
import { waitFor } from '../../../../harness/deadlines.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';

const WATCH = '/api/v1/pods?watch=true';
const RECHECK_MS = 1_000;

async function aDashboard(t: ExecutionContext) {
  const clock = new ManualClock();
  const [requests, sinks] = [[] as ApiRequest[], new Set<ResponseSink>()];
  const backend: Backend = {
    async handle(request) {
      requests.push(request);
      const headers = { 'set-cookie': 'a=b', 'access-control-allow-origin': '*', 'content-security-policy': '' };
      if (request.target !== WATCH) return bytesResponse(200, Buffer.from('<script></script>'), 'text/html', headers);
      return { status: 200, headers: {}, run: (sink) => sinks.add(sink) && sink.onClose(() => sinks.delete(sink)) };
    },
    openWebSocket: () => Promise.reject(new Error('not used')),
    identify: async () => ({ name: 'jane', groups: [] }),
    authorize: async () => undefined,
  };
  const sessions = new LinkSessions(new Map(), clock, new SystemRandom());
  const backends = { connect: () => backend, isProxied: () => false, recheckMs: RECHECK_MS };
  const server = new DashboardServer({ sessions, backends, clock, directory: import.meta.dirname });
  const listener = createServer((socket) => {
    t.teardown(() => void socket.destroy());
    server.accept(socket);
  });
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => void listener.close());
  const client = await DashboardClient.fromLink(
    sessions.createLink(`http://127.0.0.1:${(listener.address() as AddressInfo).port}`),
  );
  return { client, clock, backend, requests, sinks };
}

test('credentials, cookies, impersonation and proxy headers do not reach the API', async (t) => {
  const { client, requests } = await aDashboard(t);
  const names = ['cookie', 'impersonate-user', 'impersonate-group', 'x-remote-user', 'x-forwarded-for', 'audit-id'];
  const headers = Object.fromEntries([...names, 'sec-websocket-protocol'].map((name) => [name, 'forged']));
  await client.call('GET', '/api/v1/pods', { headers });
  t.deepEqual(Object.keys(requests[0]!.headers).sort(), ['audit-id', 'content-type', 'user-agent']);
  t.not(requests[0]!.headers['audit-id'], 'forged');
});

test('HTML from the API is sandboxed and not cached, and cannot set cookies or allow other origins', async (t) => {
  const { headers } = await (await aDashboard(t)).client.call('GET', '/apis/example.com/v1/pages/index');
  t.regex(String(headers['content-security-policy']), /^sandbox; default-src 'none'/);
  t.like(headers, { 'x-content-type-options': 'nosniff', 'cache-control': 'no-store' });
  t.deepEqual([headers['set-cookie'], headers['access-control-allow-origin']], [undefined, undefined]);
});

test('a socket is closed if it does not log in, sends anything else first, or sends an invalid message', async (t) => {
  const { client, clock, requests } = await aDashboard(t);
  const [silent, hasty] = [await client.connect(dashboardPaths.streams), await client.connect(dashboardPaths.streams)];
  hasty.send({ type: 'open', id: 1, path: WATCH });
  t.is(await hasty.closed, 1008);
  clock.jump(10_000);
  t.is(await silent.closed, 1006);
  for (const text of ['null', '{', '{"type":"open","id":-1,"path":"/api"}', '{"type":"ack","id":1,"bytes":"1"}']) {
    const socket = await client.openSocket();
    socket.webSocket.send(text);
    t.is(await socket.closed, 1008, text);
  }
  const large = await client.openSocket();
  large.webSocket.send(' '.repeat(65 * 1024));
  t.true([1006, 1009].includes(await large.closed));
  t.deepEqual(requests, []);
});

test('a session has at most 64 sockets, and a socket at most 256 streams, which end with it', async (t) => {
  const { client, sinks } = await aDashboard(t);
  const [socket] = await Promise.all(Array.from({ length: 64 }, () => client.openSocket()));
  t.is((await (await client.openSocket()).errorOf(0)).code, 429);
  for (let id = 1; id <= 257; id++) socket!.send({ type: 'open', id, path: WATCH });
  t.is((await socket!.errorOf(257)).code, 429);
  await waitFor(() => sinks.size === 256);
  socket!.webSocket.close();
  await waitFor(() => sinks.size === 0);
  t.deepEqual((await client.openSocket()).messages, [{ type: 'ready' }]);
});

test('a stream waits for acknowledgements without holding up the others', async (t) => {
  const { client, sinks } = await aDashboard(t);
  const socket = await client.openSocket();
  await socket.open(1, WATCH);
  await socket.open(2, WATCH);
  const [busy, quiet] = [...sinks] as [ResponseSink, ResponseSink];
  t.false(busy.write(Buffer.alloc(STREAM_WINDOW_BYTES + 10)));
  const drained = new Promise<void>((resolve) => busy.onDrain(resolve));
  t.true(quiet.write(Buffer.from('line\n')));
  await waitFor(() => socket.bodyOf(2) === 'line\n');
  await waitFor(() => quiet.queuedBytes === 0); // Producers that skip updates while bytes are queued depend on this.
  t.is(busy.queuedBytes, 10);
  socket.send({ type: 'ack', id: 1, bytes: STREAM_WINDOW_BYTES });
  await drained;
});

test('a socket that is not read is closed before its buffer grows without limit', async (t) => {
  const { client, sinks } = await aDashboard(t);
  const socket = await client.openSocket();
  await socket.open(1, WATCH);
  socket.webSocket.pause();
  const [[sink], megabyte] = [[...sinks], Buffer.alloc(1024 * 1024)];
  for (let count = 0; count < 64; count++) sink!.write(megabyte);
  await waitFor(() => sinks.size === 0);
  t.is((await client.call('GET', dashboardPaths.session)).status, 200);
});

test('open streams end when their session expires', async (t) => {
  const { client, clock, sinks } = await aDashboard(t);
  clock.jump(SESSION_TTL_MS - 1);
  const socket = await client.openSocket();
  await socket.open(1, WATCH);
  await clock.advance(RECHECK_MS);
  t.is(await socket.closed, CLOSE_UNAUTHORIZED);
  t.is(sinks.size, 0);
});

test('open streams survive two failed permission checks, but not three', async (t) => {
  const { client, clock, backend, sinks } = await aDashboard(t);
  await (await client.openSocket()).open(1, WATCH);
  backend.authorize = () => Promise.reject(new Error('the authorizer is down'));
  await clock.advance(2 * RECHECK_MS);
  t.is(sinks.size, 1);
  await clock.advance(RECHECK_MS);
  t.is(sinks.size, 0);
});

test('open streams end if their permission checks hang', async (t) => {
  const { client, clock, backend, sinks } = await aDashboard(t);
  await (await client.openSocket()).open(1, WATCH);
  backend.identify = () => new Promise(() => undefined);
  await clock.advance(3 * (RECHECK_MS + 20_000));
  t.is(sinks.size, 0);
});
