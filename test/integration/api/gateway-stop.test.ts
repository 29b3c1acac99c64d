/** A gateway that stops with requests in flight still responds to them. */
import { once } from 'node:events';
import { connect } from 'node:http2';
import { Agent, get } from 'node:https';
import { connect as connectTcp } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { connect as connectTls } from 'node:tls';
import test, { type ExecutionContext } from 'ava';
import type { ApiResponse, ResponseSink } from '../../../gateway/api-request.js';
import type { ApiServer } from '../../../gateway/core.js';
import { GatewayServer } from '../../../gateway/gateway-server.js';
import { HttpsServer } from '../../../gateway/http/https-server.js';
import { waitFor } from '../../harness/deadlines.js';
import { startStage } from '../../harness/stage/stage.js';
import { tlsFiles } from '../../harness/fixtures/tls-files.js';
import { gatewayOptions } from '../../harness/stage/on-stage.js';

const slowMs = 2_500;
/** Less than the 20 seconds after which a stopping server closes all connections anyway. */
const promptMs = 15_000;
let slowRequests = 0;
const plain = (text: string): ApiResponse => ({ status: 200, headers: {}, body: Buffer.from(text) });

/** `/slow` takes longer than the grace period for streaming responses. `/endless` is such a response. */
const core = {
  handle: async ({ target }: { target: string }): Promise<ApiResponse> => {
    if (target === '/endless')
      return { status: 200, headers: {}, run: (sink: ResponseSink) => void sink.write(Buffer.from('x')) };
    if (target === '/slow') {
      slowRequests++;
      await pause(slowMs);
    }
    return plain(target);
  },
} as unknown as ApiServer;

async function aServer(t: ExecutionContext): Promise<{ server: HttpsServer; port: number }> {
  const server = new HttpsServer(core, await tlsFiles());
  const port = await server.start('127.0.0.1', 0);
  t.teardown(() => server.stop());
  return { server, port };
}

test('a client that is asked to reconnect gets its response, and keeps its streams', async (t) => {
  const { server, port } = await aServer(t);
  const session = connect(`https://127.0.0.1:${port}`, { rejectUnauthorized: false });
  t.teardown(() => session.destroy());
  const endless = session.request({ ':path': '/endless' });
  await once(endless, 'data');
  server.shouldGoAway = () => true;
  const [[code], answer] = await Promise.all([once(session, 'goaway'), text(session.request({ ':path': '/last' }))]);
  t.deepEqual([code, answer], [0, '/last']);
  await pause(100);
  t.false(endless.closed);
});

test('in-flight HTTP/2 and HTTP/1.1 requests complete before the server stops', async (t) => {
  const { server, port } = await aServer(t);
  const url = `https://127.0.0.1:${port}`;
  const beganMs = performance.now();
  const session = connect(url, { rejectUnauthorized: false });
  const slow = session.request({ ':path': '/slow' });
  const agent = new Agent({ keepAlive: true, rejectUnauthorized: false });
  const old = new Promise<string>((resolve, reject) => {
    get(`${url}/slow`, { agent }, (response) => resolve(response.toArray().then((chunks) => chunks.join('')))).on(
      'error',
      reject,
    );
  });
  const idle = new Promise<void>((resolve, reject) => {
    const request = get(
      `${url}/fast`,
      { agent: new Agent({ keepAlive: true, rejectUnauthorized: false }) },
      (response) => response.resume().once('end', resolve),
    );
    request.on('error', reject);
  });
  await Promise.all([idle, waitFor(() => slowRequests === 2)]);
  const stopped = server.stop();
  const answers = await Promise.all([slow.toArray().then((chunks) => chunks.join('')), old]);
  t.deepEqual(answers, ['/slow', '/slow']);
  await stopped;
  const tookMs = performance.now() - beganMs;
  t.true(tookMs > slowMs - 1_000 && tookMs < promptMs, `it stopped after ${tookMs} ms`);
  await t.throwsAsync(once(connect(url, { rejectUnauthorized: false }), 'connect'), { code: 'ECONNREFUSED' });
});

test('an endless response does not keep a server from stopping', async (t) => {
  const { server, port } = await aServer(t);
  const session = connect(`https://127.0.0.1:${port}`, { rejectUnauthorized: false });
  session.on('error', () => {});
  const watch = session.request({ ':path': '/endless' });
  watch.on('error', () => {});
  await once(watch, 'data');
  const beganMs = performance.now();
  await Promise.all([server.stop(), once(watch, 'close')]);
  const tookMs = performance.now() - beganMs;
  t.true(tookMs > 500 && tookMs < promptMs, `it stopped after ${tookMs} ms`);
});

const WATCH = '/api/v1/configmaps?watch=true';

async function aGateway(t: ExecutionContext) {
  const { admin, ...tls } = await tlsFiles();
  const gateway = new GatewayServer(gatewayOptions((await startStage()).controlPlane), tls);
  t.teardown(() => gateway.stop());
  return { gateway, admin, port: await gateway.start('127.0.0.1', 0) };
}

test('a watch ends only after GOAWAY, so that its client does not resume it on the stopping gateway', async (t) => {
  const { gateway, admin, port } = await aGateway(t);
  const session = connect(`https://127.0.0.1:${port}`, admin);
  const watch = session.request({ ':path': WATCH }).resume();
  t.like(await once(watch, 'response'), [{ ':status': 200 }]);
  // Long turns of the event loop, as under load, delay the closing of the listener.
  const load = setInterval(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5));
  t.teardown(() => clearInterval(load));
  const [hadGoAway] = await Promise.all([once(watch, 'end').then(() => session.closed), gateway.stop()]);
  t.true(hadGoAway);
});

test('a watch that begins during the shutdown ends cleanly', async (t) => {
  const { gateway, admin, port } = await aGateway(t);
  const agent = new Agent({ ...admin, keepAlive: true, maxSockets: 1 });
  const watch = async () => (await once(get(`https://127.0.0.1:${port}${WATCH}`, { agent }), 'response'))[0];
  const first = await watch();
  const stopped = gateway.stop(promptMs);
  await text(first);
  const second = await watch();
  t.is(second.statusCode, 200);
  await t.notThrowsAsync(Promise.all([text(second), stopped]));
});

const REQUEST = 'GET /fast HTTP/1.1\r\nHost: api\r\n\r\n';
const LAST_RESPONSE = /^HTTP\/1.1 200 .*Connection: close.*\/fast$/s;

/** On a busy machine, a stopping server waits up to a second for a quiet moment to close its listener. */
const listenerClosed = (port: number) =>
  waitFor(() => {
    const probe = connectTcp({ host: '127.0.0.1', port });
    return once(probe, 'connect').then(
      () => void probe.destroy(),
      () => true,
    );
  });

test('connections that have not sent a request when the server stops are still served once', async (t) => {
  const { server, port } = await aServer(t);
  const options = { host: '127.0.0.1', port, rejectUnauthorized: false };
  const plain = connectTcp(options);
  const secure = connectTls(options);
  const session = connect(`https://127.0.0.1:${port}`, options);
  await Promise.all([once(plain, 'connect'), once(secure, 'secureConnect'), once(session, 'remoteSettings')]);
  const stopped = server.stop();
  await listenerClosed(port);
  await pause(400);
  for (const socket of [secure, connectTls({ ...options, socket: plain })]) {
    socket.write(REQUEST);
    t.regex(await text(socket), LAST_RESPONSE);
  }
  const goneAway = once(session, 'goaway');
  t.is(await text(session.request({ ':path': '/fast' })), '/fast');
  await Promise.all([goneAway, stopped]);
});

test('a request that is on its way on a persistent connection when the server stops is served', async (t) => {
  const { server, port } = await aServer(t);
  const socket = connectTls({ host: '127.0.0.1', port, rejectUnauthorized: false });
  socket.write(REQUEST);
  await once(socket, 'data');
  const stopped = server.stop(promptMs);
  await listenerClosed(port);
  await pause(200);
  socket.write(REQUEST);
  const [response] = await Promise.all([text(socket), stopped]);
  t.regex(response, LAST_RESPONSE);
});

test('a client can use up its pool of persistent connections, although that takes longer than the grace period', async (t) => {
  const { server, port } = await aServer(t);
  const pool = Array.from({ length: 10 }, () => connectTls({ host: '127.0.0.1', port, rejectUnauthorized: false }));
  for (const socket of pool) {
    socket.write(REQUEST);
    await once(socket, 'data');
  }
  const stopped = server.stop(2_000);
  await listenerClosed(port);
  for (const socket of pool) {
    await pause(300);
    socket.write(REQUEST);
    t.regex(await text(socket), LAST_RESPONSE);
  }
  await stopped;
});

test('a client that reconnects as soon as it gets GOAWAY is refused, and not reset', async (t) => {
  const { server, port } = await aServer(t);
  const session = connect(`https://127.0.0.1:${port}`, { rejectUnauthorized: false });
  await text(session.request({ ':path': '/fast' }));
  const stopped = server.stop();
  await once(session, 'goaway');
  await t.throwsAsync(once(connectTcp({ host: '127.0.0.1', port }), 'connect'), { code: 'ECONNREFUSED' });
  await stopped;
});

test('connections that the kernel has queued when the server stops are served', async (t) => {
  const { server, port } = await aServer(t);
  const sockets = Array.from({ length: 10 }, () => connectTls({ host: '127.0.0.1', port, rejectUnauthorized: false }));
  for (const socket of sockets) socket.write(REQUEST);
  await new Promise((resolve) => process.nextTick(resolve)); // The sockets connect, but the server gets no turn.
  const [responses] = await Promise.all([Promise.all(sockets.map((socket) => text(socket))), server.stop()]);
  for (const response of responses) t.regex(response, /^HTTP\/1.1 200 .*\/fast$/s);
});
