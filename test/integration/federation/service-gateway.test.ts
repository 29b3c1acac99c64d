/** Two real gateways on the loopback interface. */
import { createHash, randomBytes } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import test, { type ExecutionContext } from 'ava';
import type {
  Backend,
  GatewayRules,
  Target,
} from '../../../features/federation/member-agent/services/service-gateway.js';
import { TlsGateway } from '../../../features/federation/member-agent/transport/gateway/tls-gateway.js';
import {
  newGatewayKey,
  tunnelLimits,
} from '../../../features/federation/member-agent/transport/gateway/tunnel-protocol.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { gatewayPorts, type MemberGateway } from '../../../schemas/multicluster/multicluster-service.js';

const HOST = '127.0.0.1';
const random = new SystemRandom();
const parseAddress = (address: string) => ({ host: HOST, port: Number(address) });
const targetOf = (service: string, protocol = 'TCP'): Target => ({ service, protocol, name: 'main', port: 80 });

class Member {
  readonly key = newGatewayKey(random);
  readonly peers = new Set<string>();
  readonly exports = new Map<string, Backend[]>();
  readonly gateway: TlsGateway;
  remotes: MemberGateway[] = [];

  constructor(private readonly t: ExecutionContext) {
    const rules: GatewayRules = {
      key: () => this.key,
      isPeer: (fingerprint) => this.peers.has(fingerprint),
      isExportedTo: (fingerprint, service) => this.peers.has(fingerprint) && this.exports.has(service),
      readyFor: () => [...this.exports.keys()],
      backendsFor: (_, { service }) => this.exports.get(service)!,
      gatewaysFor: () => this.remotes,
      isLocal: () => false,
    };
    this.gateway = new TlsGateway(rules, { clock: new SystemClock(), random, parseAddress });
    t.teardown(() => this.gateway.close());
  }

  async serve(): Promise<MemberGateway> {
    return { fingerprint: this.key.fingerprint, addresses: [String(await this.gateway.serve(HOST))] };
  }

  async portOf(target: Target): Promise<number> {
    return (await this.gateway.listen(HOST, target.service, [target]))[0]!;
  }

  async dial(service: string, localAddress = HOST): Promise<Socket> {
    const socket = connect({
      host: HOST,
      port: await this.portOf(targetOf(service)),
      localAddress,
      allowHalfOpen: true,
    });
    this.t.teardown(() => void socket.destroy());
    return socket;
  }
}

async function pair(t: ExecutionContext): Promise<[exporter: Member, importer: Member]> {
  const [exporter, importer] = [new Member(t), new Member(t)];
  exporter.peers.add(importer.key.fingerprint);
  importer.peers.add(exporter.key.fingerprint);
  importer.remotes = [await exporter.serve()];
  return [exporter, importer];
}

async function backend(t: ExecutionContext, handle: (socket: Socket) => unknown): Promise<Backend> {
  const server = createServer({ allowHalfOpen: true }, (socket) => void handle(socket.on('error', () => {})));
  const sockets: Socket[] = [];
  t.teardown(() => sockets.forEach((socket) => socket.destroy()));
  await once(server.on('connection', (socket) => sockets.push(socket)).listen(0, HOST), 'listening');
  t.teardown(() => void server.close());
  return { address: HOST, port: (server.address() as AddressInfo).port };
}

const RESET = { code: 'ECONNRESET' };

test('a server may answer after its client has finished sending', async (t) => {
  const [exporter, importer] = await pair(t);
  const digest = async (socket: Socket) => {
    const hash = createHash('sha1');
    await once(
      socket.on('data', (chunk) => hash.update(chunk)),
      'end',
    );
    socket.end(hash.digest('hex'));
  };
  exporter.exports.set('shop/digest', [await backend(t, digest)]);
  const data = randomBytes(3_000_000);
  t.is(await text((await importer.dial('shop/digest')).end(data)), createHash('sha1').update(data).digest('hex'));
});

test('a client may go on sending after its server has finished', async (t) => {
  const [exporter, importer] = await pair(t);
  let received: Promise<string> | undefined;
  exporter.exports.set('shop/sink', [await backend(t, (socket) => (received = text(socket.end('bye'))))]);
  const client = await importer.dial('shop/sink');
  await once(client.resume(), 'end');
  client.end('late');
  t.is(await received, 'late');
});

test('a large response arrives whole although the server closes at once', async (t) => {
  const [exporter, importer] = await pair(t);
  const page = 'x'.repeat(5_000_000);
  exporter.exports.set('shop/web', [await backend(t, (socket) => socket.resume().end(page))]);
  await importer.portOf(targetOf('shop/web')); // Calls that bind must not overlap.
  const lengths = await Promise.all(
    [0, 1, 2].map(async () => (await text((await importer.dial('shop/web')).end())).length),
  );
  t.deepEqual(lengths, [page.length, page.length, page.length]);
});

test('a reset on either side reaches the other as a reset', async (t) => {
  const [exporter, importer] = await pair(t);
  const sockets: Socket[] = [];
  exporter.exports.set('shop/web', [
    await backend(t, (socket) => sockets.push(socket.resume()) && socket.write('hello')),
  ]);
  const first = await importer.dial('shop/web');
  await once(first, 'data');
  sockets[0]!.resetAndDestroy();
  await t.throwsAsync(text(first), RESET);
  const second = await importer.dial('shop/web');
  await once(second, 'data');
  second.resetAndDestroy();
  t.like((await once(sockets[1]!, 'error'))[0], RESET);
});

test('a connection skips a dead cluster and a dead endpoint', async (t) => {
  const [exporter, importer] = await pair(t);
  const empty = new Member(t);
  empty.peers.add(importer.key.fingerprint);
  empty.exports.set('shop/web', []);
  importer.remotes.unshift(await empty.serve());
  // Nothing listens on this address.
  const alive = await backend(t, (socket) => socket.end('alive'));
  exporter.exports.set('shop/web', [{ ...alive, address: '127.0.0.3' }, alive]);
  t.is(await text(await importer.dial('shop/web')), 'alive');
  t.deepEqual(await importer.gateway.probe(importer.remotes[1]!), ['shop/web']);
});

test('datagrams keep their boundaries', async (t) => {
  const [exporter, importer] = await pair(t);
  const [server, client] = [createSocket('udp4'), createSocket('udp4')];
  t.teardown(() => [server, client].forEach((socket) => socket.close()));
  server.on('message', (datagram, { port }) => server.send(String(datagram.length), port, HOST));
  await once(server.bind(0, HOST), 'listening');
  exporter.exports.set('shop/dns', [{ address: HOST, port: server.address().port }]);
  const port = await importer.portOf(targetOf('shop/dns', 'UDP'));
  for (const size of [1, 0, 60_000]) {
    client.send(Buffer.alloc(size), port, HOST);
    t.is(String((await once(client, 'message'))[0]), String(size));
  }
});

test('a gateway serves only its peers, only what it exports, and only its own cluster', async (t) => {
  const [exporter, importer] = await pair(t);
  let connections = 0;
  exporter.exports.set('shop/web', [await backend(t, (socket) => ++connections && socket.end('page'))]);
  const [remote] = importer.remotes as [MemberGateway];
  const stranger = new Member(t);
  stranger.remotes = [remote];
  await t.throwsAsync(stranger.gateway.probe(remote), { message: /closed the connection/ });
  await t.throwsAsync(text(await stranger.dial('shop/web')), RESET);
  await t.throwsAsync(text(await importer.dial('shop/private')), RESET);
  await t.throwsAsync(text(await importer.dial('shop/web', '127.0.0.2')), RESET);
  await t.throwsAsync(importer.gateway.probe({ ...remote, fingerprint: stranger.key.fingerprint }), {
    message: /another certificate/,
  });
  t.is(connections, 0);
  t.is(await text(await importer.dial('shop/web')), 'page');
});

test('open connections are closed when the export or the peer is removed', async (t) => {
  const [exporter, importer] = await pair(t);
  const greeter = await backend(t, (socket) => socket.write('hello'));
  for (const revoke of [() => exporter.exports.clear(), () => exporter.peers.clear()]) {
    exporter.exports.set('shop/web', [greeter]);
    const client = await importer.dial('shop/web');
    await once(client, 'data');
    revoke();
    exporter.gateway.enforce();
    await t.throwsAsync(text(client), RESET);
  }
});

/** A gateway reads its limits when it creates its parts. */
function lower(t: ExecutionContext, limits: object, values: object): void {
  const before = { ...limits };
  Object.assign(limits, values);
  t.teardown(() => void Object.assign(limits, before));
}

test.serial("one namespace's connections leave room for another's, in both gateways", async (t) => {
  lower(t, tunnelLimits, { connectionsMax: 4 });
  const [exporter, importer] = await pair(t);
  const second = Object.assign(new Member(t), { remotes: importer.remotes });
  exporter.peers.add(second.key.fingerprint);
  const greeter = await backend(t, (socket) => socket.write('hello'));
  for (const service of ['team/a', 'team/b', 'shop/web']) exporter.exports.set(service, [greeter]);
  const greet = async (member: Member, service: string) => String(await once(await member.dial(service), 'data'));
  for (const service of ['team/a', 'team/b']) await greet(importer, service);
  for (const member of [importer, second]) await t.throwsAsync(greet(member, 'team/a'), RESET);
  t.is(await greet(importer, 'shop/web'), 'hello');
});

test.serial("one namespace's imports leave ports for another's", async (t) => {
  lower(t, gatewayPorts, { count: 2 });
  const member = new Member(t);
  await member.portOf(targetOf('team/a'));
  await t.throwsAsync(member.portOf(targetOf('team/b')), { message: /has used its share/ });
  await member.gateway.listen(HOST, 'team/a', []);
  for (const service of ['team/b', 'shop/web']) await t.notThrowsAsync(member.portOf(targetOf(service)));
});
