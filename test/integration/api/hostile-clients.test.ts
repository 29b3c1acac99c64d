/** Slow, silent, greedy and disconnected clients must not affect other clients or leak resources. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readlinkSync } from 'node:fs';
import { type ClientHttp2Session, type ClientHttp2Stream, connect, constants } from 'node:http2';
import { connect as tlsConnect, type TLSSocket } from 'node:tls';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { setTimeout as pause } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { GatewayCore, GatewayServer } from '../../../gateway/gateway-server.js';
import { HttpsServer } from '../../../gateway/http/https-server.js';
import { OverdueBodies } from '../../../gateway/http/overdue-bodies.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { deadlineFor, waitFor } from '../../harness/deadlines.js';
import { startStage } from '../../harness/stage/stage.js';
import { tlsFiles } from '../../harness/fixtures/tls-files.js';
import { gatewayOptions } from '../../harness/stage/on-stage.js';

const PATH = '/api/v1/namespaces/default/configmaps';
const watchers = 500;
const lists = 20;
const silentClients = 10_000;
/** TLS handshakes are most of the work. With `npm run check -- connections`, all clients perform one. */
const greetingClients = Number(process.env['TROUPE_IDLE_CONNECTIONS'] ?? 100);
/** The size of each list. `npm run check -- connections` uses 10 MB. */
const listBytes = Number(process.env['TROUPE_LIST_BYTES'] ?? 2_000_000);
const bytesPerConnectionMax = 100_000;
const silentProgram = fileURLToPath(new URL('../../harness/cluster/silent-clients.js', import.meta.url));

async function aServer(t: ExecutionContext) {
  const { controlPlane } = await startStage();
  const { admin, ...tls } = await tlsFiles();
  const server = new GatewayServer({ ...gatewayOptions(controlPlane), clock: new SystemClock() }, tls);
  const port = await server.start('127.0.0.1', 0);
  t.teardown(() => server.stop());
  const client = controlPlane.clientFor('test');
  const write = (name: string, bytes: number) => {
    const metadata = { name, namespace: 'default' };
    return client.create('configmaps', {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata,
      data: { x: 'x'.repeat(bytes) },
    });
  };
  const session = () => {
    const opened = connect(`https://127.0.0.1:${port}`, { ...admin, settings: { initialWindowSize: 1024 * 1024 } });
    t.teardown(() => opened.destroy());
    return opened.on('error', () => {});
  };
  const socket = async () => {
    const opened = tlsConnect({ host: '127.0.0.1', port, ...admin, ALPNProtocols: ['http/1.1'] });
    t.teardown(() => opened.destroy());
    opened.on('error', () => {});
    await once(opened, 'secureConnect');
    return opened;
  };
  return { port, write, session, socket };
}

const get = (session: ClientHttp2Session, path: string): ClientHttp2Stream =>
  session.request({ ':path': path }).on('error', () => {});

test('long lists and many watches share one session with a watcher that does not read', async (t) => {
  const { write, session: open } = await aServer(t);
  const objects = listBytes / 400_000;
  for (let i = 0; i < objects; i++) await write(`old-${i}`, 400_000);
  const session = open();
  const idle = get(session, `${PATH}?watch=1`); // Never read, so the existing objects fill its flow control window.
  const seen = Array.from({ length: watchers - 1 }, async () => {
    const watch = get(session, `${PATH}?watch=1&fieldSelector=metadata.name%3Dnew`);
    await once(watch, 'response');
    return watch;
  });
  const live = await Promise.all(seen);
  const long = Array.from({ length: lists }, () => text(get(session, PATH)));
  const events = live.map(firstLine);
  await write('new', 10);
  for (const event of await Promise.all(events)) t.regex(event, /^\{"type":"ADDED".*"name":"new"/);
  for (const body of await Promise.all(long)) t.true(JSON.parse(body).items.length >= objects);
  t.false(idle.destroyed);
});

test('a client that cancels a thousand watches at once keeps its session', async (t) => {
  const session = (await aServer(t)).session();
  for (let round = 1; round <= 2; round++) {
    const watches = Array.from({ length: 1_000 }, () => get(session, `${PATH}?watch=1`));
    await Promise.all(watches.map((watch) => once(watch, 'response')));
    for (const watch of watches) watch.close(constants.NGHTTP2_CANCEL);
    t.is(await text(get(session, '/livez')), 'ok', `round ${round}`);
  }
  t.false(session.destroyed);
});

test('a client that only cancels streams loses its session, and other clients keep theirs', async (t) => {
  const { controlPlane } = await startStage();
  const { admin, ...tls } = await tlsFiles();
  const sessionPatience = { streamResetBurst: 100, streamResetRate: 1, maxSessionRejectedStreams: 100 };
  const server = new HttpsServer(new GatewayCore(gatewayOptions(controlPlane)).server, tls, undefined, sessionPatience);
  const port = await server.start('127.0.0.1', 0);
  t.teardown(() => server.stop());
  const open = () => connect(`https://127.0.0.1:${port}`, admin).on('error', () => {});
  const [restless, other] = [open(), open()];
  for (const session of [restless, other]) t.teardown(() => session.destroy());
  t.is(await text(get(other, '/livez')), 'ok');
  for (let round = 0; !restless.closed && !restless.destroyed && round < 100; round++) {
    const watches = Array.from({ length: 50 }, () => get(restless, `${PATH}?watch=1`));
    // The server may have closed the session.
    await Promise.race([once(restless, 'close'), once(watches.at(-1)!, 'response')]).catch(() => {});
    for (const watch of watches) watch.close(constants.NGHTTP2_CANCEL);
  }
  t.true(restless.closed || restless.destroyed);
  t.is(await text(get(other, '/livez')), 'ok');
});

async function firstLine(watch: ClientHttp2Stream): Promise<string> {
  let line = '';
  for await (const chunk of watch) if ((line += String(chunk)).includes('\n')) break;
  return line;
}

test('long headers and URLs are accepted, and oversized ones get an error', async (t) => {
  const { session, socket } = await aServer(t);
  const long = `${PATH}?labelSelector=${'a%21%3Db%2C'.repeat(4_000)}c`;
  const [headers] = (await once(get(session(), long), 'response')) as [{ ':status': number }];
  t.is(headers[':status'], 200);
  t.regex(
    await said(await socket(), `GET ${long} HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n`),
    /^HTTP\/1\.1 200 /,
  );
  t.regex(await said(await socket(), `GET /${'x'.repeat(70_000)} HTTP/1.1\r\nHost: x\r\n\r\n`), /^HTTP\/1\.1 431 /);
  t.regex(await said(await socket(), 'hello\r\n\r\n'), /^HTTP\/1\.1 400 /);
});

/** Counts the sockets of this process, which is both client and server. */
const openSockets = (): number =>
  readdirSync('/proc/self/fd').filter((fd) => {
    try {
      return readlinkSync(`/proc/self/fd/${fd}`).startsWith('socket:');
    } catch {
      return false;
    }
  }).length;

async function said(socket: TLSSocket, request: string): Promise<string> {
  socket.write(request);
  return text(socket);
}

test.serial(
  'ten thousand connections that stay silent, send half a request or close early do not block others',
  async (t) => {
    const { port, session } = await aServer(t);
    const before = process.memoryUsage().rss;
    const clients = spawn(process.execPath, [
      silentProgram,
      String(port),
      String(silentClients),
      String(greetingClients),
    ]);
    t.teardown(() => clients.kill());
    t.is(String((await once(clients.stdout, 'data'))[0]), 'open\n');
    t.is(await text(get(session(), '/livez')), 'ok');
    const grown = process.memoryUsage().rss - before;
    t.log(`${Math.round(grown / silentClients / 1000)} kB for each of ${silentClients} connections`);
    t.true(grown < 100e6 + silentClients * bytesPerConnectionMax, `${grown} bytes`);
  },
);

test('a client that trickles a header or body times out, while others are served', async (t) => {
  const { controlPlane } = await startStage();
  const { admin, ...tls } = await tlsFiles();
  const patience = { headersTimeout: 300, requestTimeout: 600, connectionsCheckingInterval: 50 };
  const server = new HttpsServer(new GatewayCore(gatewayOptions(controlPlane)).server, tls, patience);
  const port = await server.start('127.0.0.1', 0);
  t.teardown(() => server.stop());
  const drip = async (head: string) => {
    const socket = tlsConnect({ host: '127.0.0.1', port, ...admin, ALPNProtocols: ['http/1.1'] }).on('error', () => {});
    await once(socket, 'secureConnect');
    socket.write(head);
    const timer = setInterval(() => socket.write('a'), 20);
    t.teardown(() => clearInterval(timer));
    // A byte that arrives after the server has closed the socket causes a reset, which follows the response.
    let response = '';
    socket.on('data', (part: Buffer) => (response += part.toString()));
    await new Promise((resolve) => socket.once('close', resolve));
    return response;
  };
  const slow = [
    drip('GET /livez HTTP/1.1\r\nHost: '),
    drip(`POST ${PATH} HTTP/1.1\r\nHost: x\r\nContent-Length: 9999\r\n\r\n`),
  ];
  const quick = connect(`https://127.0.0.1:${port}`, admin).on('error', () => {});
  t.teardown(() => quick.destroy());
  t.is(await text(get(quick, '/livez')), 'ok');
  for (const answer of await Promise.all(slow)) t.regex(answer, /^HTTP\/1\.1 408 /);
  t.is(await text(get(quick, '/livez')), 'ok');
});

test('an unfinished body times out, and a finished one has no deadline', async (t) => {
  const late: object[] = [];
  const bodies = new OverdueBodies<object>((source) => late.push(source), 5);
  const slow = {};
  const quick = [{}, {}].map((source) => bodies.begin(source));
  bodies.begin(slow);
  for (const body of [bodies.begin({}), ...quick, quick[0]!]) bodies.stop(body);
  await waitFor(() => late.length > 0);
  t.is(late[0], slow);
  t.is(late.length, 1);
});

test('a tunnel request without a path is rejected like any other request', async (t) => {
  const { session } = await aServer(t);
  const tunnel = session().request({ ':method': 'CONNECT', ':authority': 'x:1' });
  const [headers] = await once(tunnel, 'response');
  t.is(headers[':status'], 405);
  t.is(await text(get(session(), '/livez')), 'ok');
});

test.serial('a rejected upgrade leaks no connection, even if more data follows it', async (t) => {
  const { socket } = await aServer(t);
  const before = openSockets();
  for (let i = 0; i < 20; i++) {
    const opened = await socket();
    opened.write('GET / HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: x\r\n\r\n');
    t.regex(String((await once(opened, 'data'))[0]), /^HTTP\/1\.1 404 /);
    opened.end('more');
    await once(opened, 'close');
  }
  for (const end = Date.now() + deadlineFor(5_000); openSockets() > before && Date.now() < end;) await pause(50);
  t.true(openSockets() <= before, `${openSockets()} sockets are open, up from ${before}`);
});
