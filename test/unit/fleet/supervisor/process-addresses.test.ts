import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { FleetDirectory } from '../../../../fleet/state/fleet-directory.js';
import { ensureProcessKeys } from '../../../../fleet/state/own-keys.js';
import { buildProcessSpecs } from '../../../../fleet/supervisor/process-specs.js';
import { type ProcessSpec, Supervisor } from '../../../../fleet/supervisor/supervisor.js';
import { fleetPorts, STORE_PORT } from '../../../../schemas/fleet/fleet-ports.js';
import type { Fleet } from '../../../../schemas/fleet/machines.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const node = (number: number, address = `10.0.0.${number}`) => ({ name: `m${number}`, address });
/** Two joins, a replacement and a change of address. */
const HISTORY = [
  [node(1)],
  [node(1), node(2)],
  [node(1), node(2), node(3)],
  [node(1), node(2), node(4)],
  [node(1), node(2, '10.0.0.22'), node(4)],
];

/** Returns the processes that were stopped during the history, and the files that each had at its end. */
async function replay(t: ExecutionContext, own: Partial<Fleet>) {
  const data = mkdtempSync(path.join(tmpdir(), 'troupe-addresses-'));
  t.teardown(() => rmSync(data, { recursive: true }));
  const directory = new FleetDirectory(path.join(data, 'fleet.json'));
  for (const name of ['ca', 'certificate', 'key', 'redisAdmin', 'redisReplica'] as const)
    directory.writeSecret(name, name);
  ensureProcessKeys(data, true, 'docker');
  const stopped: string[] = [];
  const files = new Map<string, ProcessSpec['files'] | undefined>();
  const writeFiles = ({ name, followed }: ProcessSpec): void => void files.set(name, followed?.files);
  const start = (spec: ProcessSpec) => {
    const { promise: exited, resolve } = Promise.withResolvers<string>();
    const kill = (): void => resolve(String(stopped.push(spec.name)));
    writeFiles(spec);
    return { exited, kill, reload: async () => {} };
  };
  const supervisor = new Supervisor({ launcher: { start, writeFiles }, clock: new ManualClock(), print: () => {} });
  for (const controlMachines of HISTORY) {
    const names = { cluster: 'c', clusterId: 'id', machine: 'm1' };
    const fleet: Fleet = { format: 1, ...names, data, ports: fleetPorts, controlMachines, ...own };
    directory.write(fleet);
    await supervisor.run(buildProcessSpecs(directory, fleet, [], undefined));
  }
  return { stopped, read: (name: string, file: string): unknown => JSON.parse(files.get(name)![file]!) };
}

const LAST_ROUTE = { hosts: ['10.0.0.1', '10.0.0.22', '10.0.0.4'], port: STORE_PORT, replicas: 1 };
const LAST_URLS = LAST_ROUTE.hosts.map((host) => `tls://${host}:${fleetPorts.nats}`);

test('changes of the other control-plane nodes restart nothing on a voting node', async (t) => {
  const { stopped, read } = await replay(t, { storePort: STORE_PORT });
  t.deepEqual(stopped, []);
  for (const name of ['host', 'gateway']) t.deepEqual(read(name, 'store-route.json'), LAST_ROUTE);
});

test('they restart nothing on a voting node with virtual IPs', async (t) => {
  const [storeAddress, apiAddress] = ['10.0.0.100', '10.0.0.101'].map((address) => ({ address, interface: 'eth0' }));
  const { stopped, read } = await replay(t, { storeAddress, apiAddress });
  t.deepEqual(stopped, []);
  t.deepEqual(read('host', 'store-route.json'), { hosts: ['10.0.0.100'], port: fleetPorts.redis, replicas: 1 });
});

test('they restart nothing on a non-voting node', async (t) => {
  const nonVoting = { address: '10.0.0.9', hosts: 2 };
  const { stopped, read } = await replay(t, { machine: 'm9', storePort: STORE_PORT, nonVoting });
  t.deepEqual(stopped, []);
  t.deepEqual(read('host-2', 'store-route.json'), LAST_ROUTE);
  t.deepEqual(read('gateway', 'bus-urls.json'), LAST_URLS);
});

test('they restart nothing on a worker', async (t) => {
  const { stopped, read } = await replay(t, { machine: 'm9', storePort: STORE_PORT });
  t.deepEqual(stopped, []);
  t.deepEqual(read('node', 'bus-urls.json'), LAST_URLS);
});
