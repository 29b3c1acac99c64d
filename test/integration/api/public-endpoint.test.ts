/** A real join server's public endpoint on loopback: the tunnel to NATS, a CONNECT proxy, and the update stream. */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Duplex } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import test, { type ExecutionContext } from 'ava';
import { type ConnectOptions, connectNats } from '../../../bus/nats/connect.js';
import { fetchFleetFacts } from '../../../fleet/join/join-client.js';
import { JoinServer } from '../../../fleet/join/join-server.js';
import { createMachineProof } from '../../../fleet/join/machine-proof.js';
import { UNAUTHENTICATED_MS } from '../../../fleet/join/unauthenticated-connections.js';
import { KEEP_ALIVE_MS, RARE_KEEP_ALIVE } from '../../../fleet/join/update-feed.js';
import { ensureFleetCertificates } from '../../../fleet/state/fleet-ca.js';
import { FleetDirectory } from '../../../fleet/state/fleet-directory.js';
import { openRequest, type RequestOptions } from '../../../fleet/state/open-request.js';
import { ensureProcessKeys } from '../../../fleet/state/own-keys.js';
import { followUpdates } from '../../../fleet/supervisor/update-stream.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import type { Fleet } from '../../../schemas/fleet/machines.js';
import type { FleetSettings } from '../../../schemas/fleet/settings.js';
import { deadlineFor, waitFor } from '../../harness/deadlines.js';
import { findServer } from '../../harness/programs/debian-binary.js';
import { ManualClock } from '../../harness/stage/manual-clock.js';
import { freePort, NatsServer } from '../../harness/cluster/nats-server.js';

const found = findServer('nats-server');
const realTest = found.binary === undefined ? (title: string) => test.skip(`${title} (${found.why})`, () => {}) : test;
const random = new SystemRandom();
const users = 'authorization { timeout: 30, users: [{ user: w1, password: pw, permissions: { publish: "own.>" } }] }';

function createDirectory(t: ExecutionContext): FleetDirectory {
  const directory = new FleetDirectory(path.join(mkdtempSync(path.join(tmpdir(), 'troupe-public-')), 'fleet.json'));
  t.teardown(() => rmSync(directory.directory, { recursive: true }));
  return directory;
}

/** The public name resolves nowhere, so only the test's proxy can reach it. */
async function startHub(t: ExecutionContext) {
  const [directory, clock] = [createDirectory(t), new ManualClock()];
  const [port, join, nats] = [await freePort(), await freePort(), await freePort()];
  const fleet: Fleet = {
    format: 1,
    cluster: 'prod',
    clusterId: 'a1',
    machine: 'm1',
    data: '/nowhere',
    revision: 1,
    controlMachines: [{ name: 'm1', address: '127.0.0.1', publicEndpoint: { port, address: 'hub.invalid:443' } }],
    ports: { redis: 1, nats, natsRoutes: 3, api: 4, join, keeper: 6 },
  };
  directory.write(fleet);
  const worker = createDirectory(t);
  directory.writeMachines([{ name: 'w1', since: '', ...ensureProcessKeys(worker.directory, false, 'docker') }]);
  ensureFleetCertificates(directory, fleet, { clock: new SystemClock(), random });
  const unused = () => t.fail('not used by these tests');
  const server = new JoinServer({
    directory,
    fleet: () => directory.read(),
    host: '127.0.0.1',
    clock,
    logger: silentLogger,
    records: unused,
    joined: unused,
    settings: { status: unused, accept: unused },
  });
  await server.start();
  t.teardown(() => server.stop());
  const tls = `tls { cert_file: "${directory.path('certificate')}", key_file: "${directory.path('key')}", timeout: 30 }`;
  return { directory, worker, clock, server, fleet, port, tls, ca: directory.secret('ca') };
}

async function startNats(t: ExecutionContext, config: string, port?: number): Promise<void> {
  const nats = await NatsServer.start({ config, ...(port && { port }) });
  t.teardown(() => nats.remove());
}

/** Forwards every tunnel to `port`, whatever its target. */
async function startProxy(t: ExecutionContext, port: number) {
  const [targets, sockets] = [[] as string[], [] as Duplex[]];
  const server = createServer().on('connect', ({ url = '', headers }, client) => {
    sockets.push(client.on('error', () => {}));
    if (headers['proxy-authorization'] !== `Basic ${btoa('shop:p@ss')}`)
      return void client.end('HTTP/1.1 407 No\r\n\r\n');
    targets.push(url);
    const upstream = connect(port, '127.0.0.1').on('error', () => client.destroy());
    client.on('close', () => upstream.destroy()).write('HTTP/1.1 200 OK\r\n\r\n');
    client.pipe(upstream).pipe(client);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const cut = () => {
    for (const socket of sockets) socket.destroy();
  };
  t.teardown(() => cut());
  t.teardown(() => void server.close());
  const variables = (password = 'p%40ss') => ({
    httpsProxy: `http://shop:${password}@127.0.0.1:${(server.address() as AddressInfo).port}`,
    noProxy: '',
  });
  return { targets, variables, cut };
}

async function connectAs(t: ExecutionContext, url: string, options: Partial<ConnectOptions>) {
  const credentials = { kind: 'password', user: 'w1', password: 'pw' } as const;
  const patience = { connectTimeoutMs: deadlineFor() };
  const nats = await connectNats({ servers: [url], name: 'w1', credentials, ...patience, ...options }, random);
  t.teardown(() => nats.close());
  return nats;
}

realTest(
  'NATS works through a proxy and the tunnel, with large messages, its permissions and reconnection',
  async (t) => {
    const { tls, ca, fleet, port } = await startHub(t);
    await startNats(t, `${tls}\n${users}`, fleet.ports.nats);
    const proxy = await startProxy(t, port);
    const remote = await connectAs(t, 'wss://hub.invalid', { tls: { ca }, proxy: proxy.variables() });
    const local = await connectAs(t, `tls://127.0.0.1:${fleet.ports.nats}`, { tls: { ca } });
    local.subscribe('own.echo', { callback: (_, message) => local.publish('own.reply', message.data) });
    const replies = remote.subscribe('own.reply')[Symbol.asyncIterator]();
    await local.flush();
    const reconnected = (async () => {
      for await (const { type } of remote.status()) if (type === 'reconnect') return;
    })();
    proxy.cut();
    await reconnected;
    const payload = Buffer.alloc(900_000, 'troupe');
    remote.publish('own.echo', payload);
    t.true(payload.equals((await replies.next()).value.data));
    await t.throwsAsync(remote.request('other.site', '', { timeout: deadlineFor() }), {
      message: /Permissions Violation/i,
    });
    t.deepEqual(proxy.targets, ['hub.invalid:443', 'hub.invalid:443']);
  },
);

realTest('a wrong password, proxy password, CA or server name is reported, and only the first is final', async (t) => {
  const { tls, ca, fleet, port } = await startHub(t);
  const { variables } = await startProxy(t, port);
  const fails = async (
    options: Partial<ConnectOptions>,
    message: RegExp,
    isRetryable: boolean,
    url = 'wss://hub.invalid',
  ) =>
    t.like(await t.throwsAsync(connectAs(t, url, { tls: { ca }, proxy: variables(), ...options }), { message }), {
      isRetryable,
    });
  await fails({}, /failed to connect to NATS/, true);
  await startNats(t, `${tls}\n${users}`, fleet.ports.nats);
  await fails({ credentials: { kind: 'password', user: 'w1', password: 'no' } }, /rejected the credentials/, false);
  await fails({ proxy: variables('no') }, /proxy 127.0.0.1:\d+: status 407/, true);
  await fails({ tls: { ca: (await startHub(t)).ca } }, /certificate/, true);
  await fails({}, /altnames/, true, 'wss://other.invalid');
  await fails({ servers: ['wss://hub.invalid', 'tls://hub.invalid'] }, /use one kind/, false);
});

realTest("a wss:// URL also works with NATS's own WebSocket listener", async (t) => {
  const [{ tls, ca }, port] = [await startHub(t), await freePort()];
  await startNats(t, `${users}\nwebsocket { listen: "127.0.0.1:${port}", ${tls} }`);
  await t.notThrowsAsync((await connectAs(t, `wss://127.0.0.1:${port}`, { tls: { ca } })).flush());
});

realTest('the public endpoint closes a connection that has not authenticated in time, but not a tunnel', async (t) => {
  const { tls, ca, fleet, port, clock } = await startHub(t);
  await startNats(t, `${tls}\n${users}`, fleet.ports.nats);
  const nats = await connectAs(t, `wss://127.0.0.1:${port}`, { tls: { ca } });
  const idle = connectTls({ host: '127.0.0.1', port, ca }).on('error', () => {});
  const closed = new Promise((resolve) => idle.resume().once('close', resolve));
  await once(idle, 'secureConnect');
  const clientId = nats.info!.client_id;
  await clock.advance(UNAUTHENTICATED_MS);
  await closed;
  await nats.flush();
  t.is(nats.info!.client_id, clientId);
});

test('the public endpoint serves the facts, but neither the settings endpoint nor unknown machines', async (t) => {
  const { ca, port } = await startHub(t);
  t.like(await fetchFleetFacts(`127.0.0.1:${port}`, ca, { timeoutMs: deadlineFor() }), { hasTunnel: true });
  for (const [url, code] of Object.entries({ '/settings': 404, '/updates/stranger': 403 })) {
    const response = await openRequest(`127.0.0.1:${port}`, url, {
      trust: { ca },
      signal: AbortSignal.timeout(deadlineFor()),
    });
    t.is(response.resume().statusCode, code);
  }
});

test('only the machine itself can open its update stream, so no other client can displace it', async (t) => {
  const { ca, port, worker, clock } = await startHub(t);
  const open = (options: Partial<RequestOptions>) =>
    openRequest(`127.0.0.1:${port}`, '/updates/w1', {
      trust: { ca },
      signal: AbortSignal.timeout(deadlineFor()),
      ...options,
    });
  let proof = '';
  const stream = await open({ authorize: (socket) => (proof = createMachineProof(worker, socket)) });
  const chunks = stream.setEncoding('utf8')[Symbol.asyncIterator]();
  t.regex((await chunks.next()).value, /"settings"/);
  const stranger = createDirectory(t);
  ensureProcessKeys(stranger.directory, false, 'docker');
  const attempts: Partial<RequestOptions>[] = [
    {},
    { authorize: () => proof },
    { authorize: () => proof.slice(0, 20) },
    { authorize: (socket) => createMachineProof(stranger, socket) },
  ];
  for (const attempt of attempts) t.is((await open(attempt)).resume().statusCode, 403);
  await clock.advance(KEEP_ALIVE_MS);
  t.is((await chunks.next()).value, '\n');
  stream.destroy();
});

test('a worker receives settings and control-plane nodes over one connection, and replaces a silent one', async (t) => {
  const hub = await startHub(t);
  const proxy = await startProxy(t, hub.port);
  const [directory, clock, stop] = [hub.worker, new ManualClock(), new AbortController()];
  directory.write({ ...hub.fleet, machine: 'w1', tunnel: 'public' });
  directory.writeSecret('ca', hub.ca);
  directory.writeProxy(proxy.variables());
  const received: FleetSettings[] = [];
  let changes = 0;
  const listeners = {
    onFleetChange: () => changes++,
    onSettings: (settings: FleetSettings) => received.push(settings),
  };
  const following = followUpdates({ directory, clock, random, logger: silentLogger, ...listeners }, stop.signal);
  t.teardown(() => stop.abort());
  const updates = (count: number) => waitFor(() => received.length === count, `update ${count}`);
  await updates(1);
  hub.server.notify();
  await hub.clock.advance(10 * KEEP_ALIVE_MS);
  hub.directory.writeSettings({ revision: 2, flags: { '--dns': ['external'] }, files: {} });
  hub.server.notify();
  await updates(2);
  t.deepEqual(received[1]!.flags, { '--dns': ['external'] });
  const controlMachines = [...hub.fleet.controlMachines, { name: 'm2', address: '127.0.0.2' }];
  hub.directory.write({ ...hub.fleet, controlMachines, revision: 2 });
  hub.server.notify();
  await updates(3);
  t.deepEqual([changes, directory.read().controlMachines, proxy.targets.length], [1, controlMachines, 1]);

  clock.step(); // The limit on silence.
  await waitFor(() => clock.nextMs() !== undefined);
  clock.step();
  await updates(4);
  t.is(proxy.targets.length, 2);
  hub.directory.write({ ...hub.fleet, controlMachines: [{ name: 'm1', address: '127.0.0.1' }], revision: 3 });
  hub.server.notify();
  await updates(5);
  t.deepEqual(directory.read().controlMachines, controlMachines, 'the last public endpoint is not forgotten');
  stop.abort();
  await following;
});

test('a stream that breaks before its first rare keep-alive is followed by one with frequent keep-alives', async (t) => {
  const hub = await startHub(t);
  const proxy = await startProxy(t, hub.port);
  const [directory, clock, stop] = [hub.worker, new ManualClock(), new AbortController()];
  directory.write({ ...hub.fleet, machine: 'w1', tunnel: 'public' });
  directory.writeSecret('ca', hub.ca);
  directory.writeProxy(proxy.variables());
  let streams = 0;
  const listeners = { onFleetChange: () => {}, onSettings: () => void streams++ };
  void followUpdates({ directory, clock, random, logger: silentLogger, ...listeners }, stop.signal);
  t.teardown(() => stop.abort());
  for (const [index, intervalMs] of [RARE_KEEP_ALIVE.ms, KEEP_ALIVE_MS, RARE_KEEP_ALIVE.ms].entries()) {
    await waitFor(() => streams === index + 1 && hub.clock.nextMs() === intervalMs, `stream ${index + 1}`);
    t.is(Math.round(clock.nextMs()!), intervalMs + 60_000);
    clock.step(); // The limit on silence.
    await waitFor(() => clock.nextMs() !== undefined);
    clock.step();
  }
});
