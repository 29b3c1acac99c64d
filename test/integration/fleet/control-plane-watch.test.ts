/** A worker's long poll against a real join server on loopback. */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { nextControlPlaneChange } from '../../../fleet/supervisor/control-plane-watch.js';
import { FactsFeed } from '../../../fleet/join/facts-feed.js';
import { ensureFleetCertificates } from '../../../fleet/state/fleet-ca.js';
import { FleetDirectory } from '../../../fleet/state/fleet-directory.js';
import { applyCaCertificate } from '../../../fleet/supervisor/peer-reports.js';
import { makeCertificate } from '../../../gateway/access/certificate.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import type { Fleet } from '../../../schemas/fleet/machines.js';
import { waitFor } from '../../harness/deadlines.js';
import { ManualClock } from '../../harness/stage/manual-clock.js';
import { freePort } from '../../harness/cluster/nats-server.js';

function aFolder(t: ExecutionContext): FleetDirectory {
  const folder = new FleetDirectory(path.join(mkdtempSync(path.join(tmpdir(), 'troupe-watch-')), 'fleet.json'));
  t.teardown(() => rmSync(folder.directory, { recursive: true }));
  return folder;
}

test('a waiting worker stores a new list of control-plane nodes, although the first node is down', async (t) => {
  const [control, worker, clock] = [aFolder(t), aFolder(t), new SystemClock()];
  const [m1, m2, m3] = ['127.0.0.2', '127.0.0.1', '127.0.0.3'].map((address, i) => ({ name: `m${i + 1}`, address }));
  const ports = { redis: 1, nats: 2, natsRoutes: 3, api: 4, join: 5, keeper: 6 };
  const base = { format: 1, cluster: 'prod', clusterId: 'a1', data: '/nowhere', ports } as const;
  let fleet: Fleet = { ...base, machine: 'm2', controlMachines: [m1!, m2!], revision: 1 };
  ensureFleetCertificates(control, fleet, { clock, random: new SystemRandom() });
  const facts = () => ({ authorityPem: control.secret('ca'), fleet });
  // The feed's clock never advances, so only a change ends a wait.
  const feed = new FactsFeed(facts, new ManualClock());
  const held = Promise.withResolvers<void>();
  const tls = { cert: control.secret('certificate'), key: control.secret('key') };
  const server = createServer(tls, (request, response) => {
    void feed.waitForChange(request, response).then(() => response.end(JSON.stringify(facts())));
    if (request.headers['if-none-match'] !== undefined) held.resolve();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => void server.close());
  worker.write({ ...fleet, machine: 'w1', ports: { ...ports, join: (server.address() as AddressInfo).port } });
  worker.writeSecret('ca', control.secret('ca'));

  const changed = nextControlPlaneChange(
    worker,
    { clock, random: new SystemRandom(), logger: silentLogger },
    new AbortController().signal,
  );
  await held.promise;
  fleet = { ...fleet, controlMachines: [m2!, m3!], revision: 2 };
  feed.notify();
  await changed;
  t.like(worker.read(), { machine: 'w1', revision: 2 });
  t.deepEqual(worker.read().controlMachines, [m2, m3]);
});

test('a worker retries a refused poll with a delay that doubles up to the polling interval', async (t) => {
  const [worker, clock, stop] = [aFolder(t), new ManualClock(), new AbortController()];
  const ports = { redis: 1, nats: 2, natsRoutes: 3, api: 4, join: await freePort(), keeper: 6 };
  const controlMachines = [{ name: 'm1', address: '127.0.0.1' }];
  worker.write({
    format: 1,
    cluster: 'prod',
    clusterId: 'a1',
    data: '/nowhere',
    machine: 'w1',
    controlMachines,
    ports,
  });
  const random = new SystemRandom();
  ensureFleetCertificates(worker, worker.read(), { clock, random });
  random.next = () => 1;
  const changed = nextControlPlaneChange(worker, { clock, random, logger: silentLogger }, stop.signal);
  const delays: number[] = [];
  while (delays.length < 7) {
    clock.step();
    await waitFor(() => clock.nextMs() !== undefined);
    delays.push(clock.nextMs()!);
  }
  t.deepEqual(delays, [500, 1_000, 2_000, 4_000, 8_000, 10_000, 10_000]);
  stop.abort(new Error('stopped'));
  await t.throwsAsync(changed, { message: 'stopped' });
});

test('a worker replaces its CA certificate only with a valid one, if its own is invalid or expires sooner', (t) => {
  const worker = aFolder(t);
  const lasting = (notBeforeMs: number, notAfterMs: number) =>
    makeCertificate({ commonName: 'ca', use: 'ca', notBeforeMs, notAfterMs, serial: new Uint8Array(16) })
      .certificatePem;
  const takes = (authorityPem: string) => applyCaCertificate(worker, { authorityPem, fleet: {} as Fleet }, 5_000);
  worker.writeSecret('ca', lasting(6_000, 9_000));
  t.false(takes(lasting(7_000, 20_000)), 'not yet valid');
  t.true(takes(lasting(0, 9_000)));
  t.false(takes(lasting(1_000, 9_000)), 'expires no later');
  t.true(takes(lasting(0, 10_000)));
});
