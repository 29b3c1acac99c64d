/**
 * The DNS server on real sockets at 127.0.0.1. The client is c-ares, Node's own resolver, which shares no code with it.
 */
import { Resolver as Client } from 'node:dns/promises';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import test, { type ExecutionContext } from 'ava';
import type { ClusterRecords } from '../../../node-agent/dns/cluster-records.js';
import { DnsServer, type Reply } from '../../../node-agent/dns/dns-server.js';
import { dnsLimits } from '../../../node-agent/dns/dns-limits.js';
import { framed } from '../../../node-agent/dns/tcp-frames.js';
import { Forwarder } from '../../../node-agent/dns/forwarder.js';
import { Resolver } from '../../../node-agent/dns/resolver.js';
import { exchange } from '../../../node-agent/dns/socket-exchange.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { deadlineFor } from '../../harness/deadlines.js';
import { recordsOf, services } from '../../harness/fixtures/records-of-a-shop.js';

const zone = { domain: 'cluster.local', addresses: ['10.96.0.10'] };
const svc = 'shop.svc.cluster.local';

async function started(t: ExecutionContext, reply: Reply): Promise<DnsServer> {
  const server = await DnsServer.start('127.0.0.1', 0, reply);
  t.teardown(() => server.stop());
  return server;
}

/** A resolver whose upstream server is at the given port. Without a port it has none. */
function resolverOf(records: ClusterRecords, domain: string, upstreamPort?: number): Resolver {
  const forwarder = new Forwarder({
    clock: new SystemClock(),
    random: new SystemRandom(),
    logger: silentLogger,
    servers: {
      serversFor: async () => (upstreamPort === undefined ? [] : [{ address: '127.0.0.1', port: upstreamPort }]),
    },
    exchange,
  });
  return new Resolver({ zone: { ...zone, domain }, records, forwarder });
}

async function aClient(t: ExecutionContext): Promise<{ readonly client: Client; readonly port: number }> {
  const crowd = Array.from({ length: 300 }, (_, i) => ({ address: `10.201.${i >> 8}.${i & 255}`, ports: [] }));
  const outside = recordsOf([
    { namespace: 'a', name: 'www', addresses: ['192.0.2.1'], ports: [], endpoints: [] },
    { namespace: 'a', name: 'crowd', addresses: [], ports: [], endpoints: crowd },
  ]);
  const upstream = resolverOf(outside, 'example.com');
  const { port: upstreamPort } = await started(t, (message, overTcp) => upstream.reply(message, overTcp));
  const all = [
    ...services,
    { namespace: 'shop', name: 'crowd', addresses: [], ports: [], endpoints: crowd },
    { namespace: 'shop', name: 'out', addresses: [], ports: [], endpoints: [], externalName: 'www.a.svc.example.com' },
  ];
  const resolver = resolverOf(recordsOf(all), 'cluster.local', upstreamPort);
  const { port } = await started(t, (message, overTcp) => resolver.reply(message, overTcp));
  const client = new Client({ timeout: deadlineFor(5_000), tries: 1 });
  client.setServers([`127.0.0.1:${port}`]);
  return { client, port };
}

test('an independent resolver can read each record type', async (t) => {
  const { client } = await aClient(t);
  t.deepEqual(await client.resolve4(`web.${svc}`, { ttl: true }), [{ address: '10.96.0.20', ttl: 5 }]);
  t.deepEqual(await client.resolve6(`web.${svc}`), ['fd00::20']);
  const [srv] = await client.resolveSrv(`_http._tcp.web.${svc}`);
  t.like(srv, { name: `web.${svc}`, port: 80, priority: 0, weight: 100 });
  t.deepEqual(await client.reverse('10.200.1.6'), [`db-0.db.${svc}`]);
  t.deepEqual(await client.reverse('fd00::20'), [`web.${svc}`]);
  t.deepEqual(await client.resolveTxt('dns-version.cluster.local'), [['1.1.0']]);
  t.deepEqual(await client.resolveCname(`mail.${svc}`), ['mail.example.com']);
  t.like(await client.resolveSoa('cluster.local'), { nsname: 'ns.dns.cluster.local', serial: 7, minttl: 5 });
  t.deepEqual(await client.resolveNs('cluster.local'), ['ns.dns.cluster.local']);
  await t.throwsAsync(client.resolve4(`none.${svc}`), { code: 'ENOTFOUND' });
  await t.throwsAsync(client.resolve6(`old.${svc}`), { code: 'ENODATA' });
});

test('300 addresses are returned over TCP, from the cluster and from upstream; external names are forwarded', async (t) => {
  const { client } = await aClient(t);
  t.is((await client.resolve4(`crowd.${svc}`)).length, 300);
  t.is((await client.resolve4('crowd.a.svc.example.com')).length, 300);
  t.deepEqual(await client.resolve4('www.a.svc.example.com'), ['192.0.2.1']);
  t.deepEqual(await client.resolve4(`out.${svc}`), ['192.0.2.1']);
  await t.throwsAsync(client.resolve4('none.a.svc.example.com'), { code: 'ENOTFOUND' });
  await t.throwsAsync(client.resolve4('www.example.org'), { code: 'ENOTFOUND' });
});

test('garbage over TCP closes that connection and affects no other client', async (t) => {
  const { client, port } = await aClient(t);
  const socket = connect(port, '127.0.0.1');
  const ended = new Promise((resolve) => socket.on('close', resolve));
  socket.resume();
  socket.write(Buffer.from([0, 3, 1, 2, 3]));
  await ended;
  t.deepEqual(await client.resolve4(`old.${svc}`), ['10.96.0.30']);
});

test('a second server on the same address fails with EADDRINUSE', async (t) => {
  const { port } = await started(t, async () => undefined);
  await t.throwsAsync(
    DnsServer.start('127.0.0.1', port, async () => undefined),
    { code: 'EADDRINUSE' },
  );
});

test('without an upstream server, external names do not exist, and a Service that points to one has no address', async (t) => {
  const resolver = resolverOf(recordsOf(), 'cluster.local');
  const { port } = await started(t, (message, overTcp) => resolver.reply(message, overTcp));
  const client = new Client({ timeout: deadlineFor(5_000), tries: 1 });
  client.setServers([`127.0.0.1:${port}`]);
  await t.throwsAsync(client.resolve4('www.example.com'), { code: 'ENOTFOUND' });
  t.deepEqual(await client.resolve4(`mail.${svc}`), []);
});

test("a client that opens all the TCP connections loses its own, and not another client's", async (t) => {
  const { port } = await started(t, async (message) => message);
  const open = async (localAddress: string) => {
    const socket = connect({ host: '127.0.0.1', port, localAddress }).on('error', () => {});
    t.teardown(() => socket.destroy());
    await once(socket, 'connect');
    return socket;
  };
  const isAnswered = async (socket: Socket) => {
    socket.write(framed(Buffer.from('query')));
    const [answer] = await Promise.race([once(socket, 'data'), once(socket, 'close')]);
    return Buffer.isBuffer(answer);
  };
  const earlier = await open('127.0.0.2');
  const closed = once((await open('127.0.0.3')).resume(), 'close');
  for (let i = 0; i < dnsLimits.connectionsMax; i++) await open('127.0.0.3');
  await closed;
  t.true(await isAnswered(earlier));
  t.true(await isAnswered(await open('127.0.0.4')));
});
