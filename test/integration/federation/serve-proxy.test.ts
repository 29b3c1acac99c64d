import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect, createServer as createTcpServer, type Socket } from 'node:net';
import { duplexPair } from 'node:stream';
import test from 'ava';
import { MemoryBus } from '../../../bus/memory-bus.js';
import { createPeerBus } from '../../../bus/peer/peer-bus.js';
import { relayMember } from '../../../features/federation/api/relay-member.js';
import { HttpProxy } from '../../../gateway/streams/proxy/http-proxy.js';
import { impersonationHeaders, serveProxy } from '../../../features/federation/member-agent/transport/serve-proxy.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { SystemTurn } from '../../../runtime/process/turn.js';
import { waitFor } from '../../harness/deadlines.js';

test('an upgraded connection carries bytes both ways, beyond any window', async (t) => {
  const api = createServer().on('upgrade', (_, socket) => {
    socket
      .on('error', () => {})
      .write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: SPDY/3.1\r\n\r\n');
    socket.pipe(socket);
  });
  const listener = createTcpServer();
  await Promise.all([api, listener].map((server) => once(server.listen(0, '127.0.0.1'), 'listening')));
  const portOf = (server: typeof listener) => (server.address() as AddressInfo).port;
  const ports = { clock: new SystemClock(), random: new SystemRandom(), turn: new SystemTurn() };
  const [gateway, agent, hub] = [
    createPeerBus('gateway', ports, t.fail),
    createPeerBus('agent', ports, t.fail),
    new MemoryBus(),
  ];
  t.teardown(() => {
    for (const server of [api, listener]) server.close();
    return agent.bus.close();
  });
  void agent.connection.run(connect(portOf(listener), '127.0.0.1'), new Uint8Array());
  void gateway.connection.run(((await once(listener, 'connection')) as [Socket])[0], new Uint8Array());
  relayMember('eu', gateway.bus, hub, () => 0);
  serveProxy(agent.bus, 'eu', async () => ({ url: `http://127.0.0.1:${portOf(api)}`, tls: {} }));

  const [client, socket] = duplexPair();
  const headers = { upgrade: 'SPDY/3.1', 'content-length': '0' };
  const request = { method: 'POST', target: '/exec', headers, body: undefined, identity: undefined };
  const target = { member: 'eu', open: { user: 'jane', groups: [] }, isTls: false, host: 'eu' };
  void new HttpProxy(hub).upgrade({ request, target, prefix: '', path: '/exec' }, socket, new Uint8Array());
  let received = '';
  client.on('error', () => {}).on('data', (chunk) => (received += chunk));
  await waitFor(() => received.endsWith('\r\n\r\n'));
  t.regex(received, /^HTTP\/1.1 101/);
  for (const sent of ['first', 'x'.repeat(600_000)]) {
    received = '';
    client.write(sent);
    await waitFor(() => received.length >= sent.length);
    t.true(received === sent);
  }
});

test('a name is passed on whole, as UTF-8, under the prefix', (t) => {
  t.deepEqual(impersonationHeaders({ user: 'zoë', groups: ['a, system:masters'] }), {
    'impersonate-user': Buffer.from('federation:zoë').toString('latin1'),
    'impersonate-group': ['federation:a, system:masters'],
  });
});

test('a name that HTTP would turn into another, or into none, is refused', (t) => {
  for (const name of ['', 'jane ', 'jane\t', 'jane\r\nImpersonate-Group: system:masters', '\ud800', undefined, 7]) {
    t.throws(() => impersonationHeaders({ user: name, groups: [] }), { message: /cannot be passed/ });
    t.throws(() => impersonationHeaders({ user: 'jane', groups: [name] }), { message: /cannot be passed/ });
  }
  t.throws(() => impersonationHeaders(undefined), { message: /cannot be passed/ });
});
