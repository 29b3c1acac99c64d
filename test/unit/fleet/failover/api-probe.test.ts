/** The probe tells a busy gateway from one that has stopped, against a real server. */
import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import { type AddressInfo, connect, Server } from 'node:net';
import test, { type ExecutionContext } from 'ava';
import { ApiProbe } from '../../../../fleet/failover/api-probe.js';
import { waitFor } from '../../../harness/deadlines.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';
import { tlsFiles } from '../../../harness/fixtures/tls-files.js';

const VIRTUAL_IP = '127.0.0.1';

async function startProbe(t: ExecutionContext) {
  const { certificatePem: cert, keyPem: key } = await tlsFiles();
  const [clock, waiting] = [new ManualClock(), [] as ServerResponse[]];
  const server = createServer({ cert, key, keepAliveTimeout: 0 }, (_, response) => waiting.push(response));
  const counts = { connections: 0 };
  server.on('connection', () => counts.connections++);
  await once(server.listen(0, VIRTUAL_IP), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  const { port } = server.address() as AddressInfo;
  const advanceUntil = (condition: () => boolean) => waitFor(() => condition() || clock.advance(100).then(condition));
  const nextProbe = () => advanceUntil(() => waiting.length > 0).then(() => waiting.shift()!);
  const probe = new ApiProbe(VIRTUAL_IP, port, clock);
  await waitFor(() => waiting.shift()?.end());
  await waitFor(() => probe.isAlive);
  return { probe, server, port, counts, advanceUntil, nextProbe };
}

test('a slow gateway is silent until it responds, and is not sent to the end of its queue', async (t) => {
  const { probe, counts, advanceUntil, nextProbe } = await startProbe(t);
  const response = await nextProbe();
  await advanceUntil(() => !probe.isAlive);
  t.deepEqual([probe.isDraining(false), probe.isDraining(true)], [false, true]);
  response.end();
  await waitFor(() => probe.isAlive);
  t.is(counts.connections, 1);
});

test('a gateway that has stopped listening drains until its last connection is closed', async (t) => {
  const { probe, server, port, advanceUntil, nextProbe } = await startProbe(t);
  const client = connect(port, VIRTUAL_IP);
  await once(server, 'connection');
  Server.prototype.close.call(server);
  (await nextProbe()).setHeader('connection', 'close').end();
  await advanceUntil(() => !probe.isAlive);
  t.true(probe.isDraining(false));
  client.destroy();
  await advanceUntil(() => !probe.isDraining(false));
  t.false(probe.isAlive);
});
