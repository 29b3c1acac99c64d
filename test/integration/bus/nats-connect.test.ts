import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createConnection, createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { NoResponderError } from '../../../bus/bus.js';
import { BusUnusableError } from '../../../bus/nats/connect.js';
import { readGreeting } from '../../../bus/nats/greeting.js';
import type { NatsBus } from '../../../bus/nats-bus.js';
import { Certificates } from '../../../gateway/access/certificates.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { waitFor } from '../../harness/deadlines.js';
import { findServer } from '../../harness/programs/debian-binary.js';
import { freePort, NatsServer } from '../../harness/cluster/nats-server.js';
import { memoryRecords } from '../../harness/fixtures/tls-files.js';
import { anAsk, connectBus, settled } from './nats-stage.js';

const found = findServer('nats-server');
const realTest = found.binary === undefined ? (title: string) => test.skip(`${title} (${found.why})`, () => {}) : test;
const identity = { role: 'host', name: 'a' } as const;

/** On a busy machine, a handshake can outlast the default timeouts of NATS. */
const password = 'authorization { timeout: 60, users: [ { user: troupe, password: "se:cret/@" } ] }';

realTest('a wrong or missing password is rejected with cause and fix; the right one is accepted', async (t) => {
  const server = await NatsServer.start({ config: password });
  t.teardown(() => server.remove());
  const address = `127.0.0.1:${server.port}`;
  for (const url of [`nats://troupe:wrong@${address}`, `nats://${address}`]) {
    const error = await t.throwsAsync(connectBus(url, { identity }), { instanceOf: BusUnusableError });
    t.is(error.message, `NATS at ${address} rejected the credentials: check the user and the password, token or key`);
    t.false(error.isRetryable);
  }
  for (const bus of [
    await connectBus(`nats://troupe:${encodeURIComponent('se:cret/@')}@${address}`, { identity }),
    await connectBus(address, { identity, credentials: { kind: 'password', user: 'troupe', password: 'se:cret/@' } }),
  ]) {
    t.true(bus.isConnected());
    await bus.close();
  }
});

realTest('a token in the URL is used as a token', async (t) => {
  const server = await NatsServer.start({ config: 'authorization { token: "t0ken" }' });
  t.teardown(() => server.remove());
  const bus = await connectBus(`127.0.0.1:${server.port}`, {
    identity,
    credentials: { kind: 'token', token: 't0ken' },
  });
  await bus.close();
  await t.throwsAsync(connectBus(`nats://other@127.0.0.1:${server.port}`, { identity }), { message: /credentials/ });
});

realTest('a NATS server whose max_payload is too small is rejected', async (t) => {
  const server = await NatsServer.start({ config: 'max_payload: 4096' });
  t.teardown(() => server.remove());
  const error = await t.throwsAsync(connectBus(server.url, { identity }), { instanceOf: BusUnusableError });
  t.regex(error.message, /limits messages to 4096 bytes: increase max_payload to at least 65536/);
});

realTest('a tls:// URL fails for a server without TLS', async (t) => {
  const server = await NatsServer.start();
  t.teardown(() => server.remove());
  const error = await t.throwsAsync(connectBus(`tls://127.0.0.1:${server.port}`, { identity }), {
    instanceOf: BusUnusableError,
  });
  t.regex(error.message, /TLS negotiation .* failed/);
});

/** Starts a NATS server with a certificate for these names and addresses. */
async function secured(t: ExecutionContext, dnsNames: readonly string[], addresses: readonly string[], config = '') {
  const certificates = new Certificates(memoryRecords(), new SystemClock(), new SystemRandom());
  const { ca } = await certificates.ensure({ dnsNames: ['unused'], addresses: [] });
  const { certificatePem, keyPem } = certificates.issue({ commonName: 'nats', use: 'server', dnsNames, addresses });
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-nats-tls-'));
  const [certificate, key] = [path.join(folder, 'nats.crt'), path.join(folder, 'nats.key')];
  writeFileSync(certificate, certificatePem);
  writeFileSync(key, keyPem, { mode: 0o600 });
  const tls = `tls { cert_file: "${certificate}", key_file: "${key}", timeout: 60 }`;
  const server = await NatsServer.start({ config: `${tls}\n${config}` });
  t.teardown(async () => {
    await server.remove();
    rmSync(folder, { recursive: true });
  });
  const connect = (host: string) =>
    connectBus(`tls://${host}:${server.port}`, { identity, tls: { ca: ca.certificatePem } });
  return { connect, server, tls };
}

realTest("the server's certificate must match the IP address or host name in the URL", async (t) => {
  const byAddress = await secured(t, [], ['127.0.0.1']);
  await (await byAddress.connect('127.0.0.1')).close();
  const byName = await secured(t, ['localhost'], []);
  await (await byName.connect('localhost')).close();
  await t.throwsAsync(byName.connect('127.0.0.1'), {
    instanceOf: BusUnusableError,
    message: /TLS negotiation .* failed/,
  });
  await t.throwsAsync(byAddress.connect('localhost'), {
    instanceOf: BusUnusableError,
    message: /TLS negotiation .* failed/,
  });
});

realTest('a client with one tls:// URL moves to a server that the first has advertised', async (t) => {
  const route = `127.0.0.1:${await freePort()}`;
  const first = await secured(t, [], ['127.0.0.1'], `cluster { name: c, listen: "${route}" }`);
  const cluster = `cluster { name: c, listen: "127.0.0.1:${await freePort()}", routes: ["nats://${route}"] }`;
  const second = await NatsServer.start({ config: `${first.tls}\n${cluster}` });
  t.teardown(() => second.remove());
  await waitFor(async () => (await advertisedBy(first.server)).length === 2, 'the route');
  const bus = await first.connect('127.0.0.1');
  t.teardown(() => bus.close());
  await first.server.kill();
  await t.notThrowsAsync(answered(bus));
});

async function advertisedBy({ port }: NatsServer): Promise<readonly string[]> {
  const socket = createConnection(port, '127.0.0.1');
  const { info } = await readGreeting(socket, new AbortController().signal).finally(() => socket.destroy());
  return info.connect_urls ?? [];
}

realTest('a client with several configured servers ignores the addresses that they advertise', async (t) => {
  let misled = 0;
  const nowhere = createServer((socket) => void (misled++, socket.on('error', () => {})));
  await new Promise<void>((resolve) => nowhere.listen(0, '127.0.0.1', resolve));
  const advertised = (nowhere.address() as { port: number }).port;
  const routes = [await freePort(), await freePort()];
  const servers = await Promise.all(
    routes.map((port) => {
      const others = routes.filter((other) => other !== port).map((other) => `"nats://127.0.0.1:${other}"`);
      const cluster = `cluster { name: c, listen: "127.0.0.1:${port}", routes: [${others.join()}] }`;
      return NatsServer.start({ config: `client_advertise: "127.0.0.1:${advertised}"\n${cluster}` });
    }),
  );
  const bus = await connectBus('', { identity, servers: servers.map(({ url }) => url) });
  t.teardown(async () => {
    await bus.close();
    for (const server of servers) await server.remove();
    nowhere.close();
  });
  for (const server of [...servers, ...servers]) {
    await server.kill();
    await answered(bus);
    await server.startAgain();
  }
  t.is(misled, 0);
});

/** Waits for a response from the connected server or the next one. */
async function answered(bus: NatsBus): Promise<void> {
  const isAnswered = () =>
    bus.roundTrip(5_000).then(
      () => true,
      () => false,
    );
  await waitFor(isAnswered, 'a server that answers', { everyMs: 20 });
}

test('a closed port and an unresolvable name are temporary failures', async (t) => {
  const port = await freePort();
  const error = await t.throwsAsync(connectBus(`nats://127.0.0.1:${port}`, { identity }), {
    instanceOf: BusUnusableError,
  });
  t.is(
    error.message,
    `failed to connect to NATS at 127.0.0.1:${port} (connection refused): start it, or check the host and port`,
  );
  t.true(error.isRetryable);
  const unknown = await t.throwsAsync(connectBus('nats://no-such-host.invalid:4222', { identity }), {
    instanceOf: BusUnusableError,
  });
  t.regex(unknown.message, /failed to connect to NATS/);
});

test('a server that is not NATS is recognized, and a silent one does not cause a hang', async (t) => {
  const listen = (greeting: string) =>
    new Promise<Server>((resolve) => {
      const server = createServer((socket) => {
        socket.on('error', () => {});
        t.teardown(() => socket.destroy());
        if (greeting) socket.write(greeting);
      });
      server.listen(0, '127.0.0.1', () => resolve(server));
    });
  const [web, silent] = await Promise.all([listen('HTTP/1.1 400 Bad Request\r\n\r\n'), listen('')]);
  t.teardown(() => [web, silent].forEach((server) => void server.close()));
  const at = (server: Server) => `nats://127.0.0.1:${(server.address() as { port: number }).port}`;
  await t.throwsAsync(connectBus(at(web!), { identity, connectTimeoutMs: 2_000 }), {
    instanceOf: BusUnusableError,
    message: /is not a NATS server/,
  });
  await t.throwsAsync(connectBus(at(silent!), { identity, connectTimeoutMs: 300 }), {
    instanceOf: BusUnusableError,
    message: /failed to connect to NATS .* \(connection timed out\)/,
  });
});

test('an invalid NATS URL is rejected without revealing its password', async (t) => {
  for (const url of ['http://u:secret@127.0.0.1:4222', 'nats://', '']) {
    const error = await t.throwsAsync(connectBus(url, { identity }), { instanceOf: BusUnusableError });
    t.regex(error.message, /is not a valid NATS URL/);
    t.false(error.message.includes('secret'));
  }
  await t.throwsAsync(connectBus('nats://127.0.0.1', { identity, cluster: 'a.b' }), { message: /cluster name/ });
});

realTest("two clusters on one NATS do not receive each other's messages", async (t) => {
  const server = await NatsServer.start();
  const connect = (cluster: string, name: string) =>
    connectBus(server.url, { cluster, identity: { role: 'host', name } });
  const [one, two, both] = [await connect('one', 'a'), await connect('two', 'a'), await connect('one', 'b')];
  t.teardown(async () => {
    await Promise.all([one, two, both].map((bus) => bus.close()));
    await server.remove();
  });
  const seen: string[] = [];
  one.subscribe('changes.>', (message) => seen.push(`one ${String(message)}`));
  two.subscribe('changes.>', (message) => seen.push(`two ${String(message)}`));
  one.serve('ask.pods.1', () => Promise.resolve('one'));
  await settled(one, two, both);
  both.publish('changes.pods', 1);
  await settled(both, one, two);
  t.deepEqual(seen, ['one 1']);
  t.is(await both.ask('ask.pods.1', anAsk('1')), 'one');
  await t.throwsAsync(two.ask('ask.pods.1', anAsk('2')), { instanceOf: NoResponderError });
});
