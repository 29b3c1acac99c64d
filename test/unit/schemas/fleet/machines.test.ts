import path from 'node:path';
import test from 'ava';
import {
  FLEET_FILE,
  type Fleet,
  FleetFileError,
  parseFleetFile,
  localControlPlaneNode,
  fleetSecretFiles,
} from '../../../../schemas/fleet/machines.js';

const fleet: Fleet = {
  format: 1,
  cluster: 'troupe',
  clusterId: 'a1',
  machine: 'm1',
  controlMachines: [{ name: 'm1', address: '10.0.0.1' }],
  data: '/var/lib/troupe-machine',
  ports: { redis: 1, nats: 2, natsRoutes: 3, api: 4, join: 5, keeper: 6 },
};

test('a fleet file round-trips through JSON', (t) => {
  t.deepEqual(parseFleetFile(JSON.stringify(fleet)), fleet);
});

test('an invalid, incomplete or newer fleet file is rejected with an explanation', (t) => {
  const refused = (text: string, why: RegExp) =>
    t.throws(() => parseFleetFile(text), { instanceOf: FleetFileError, message: why });
  refused('{', /invalid JSON/);
  refused('null', /newer version/);
  refused(JSON.stringify({ ...fleet, format: 2 }), /newer version/);
  refused(JSON.stringify({ ...fleet, controlMachines: [] }), /missing/);
  refused(JSON.stringify({ ...fleet, cluster: '' }), /missing/);
});

test('localControlPlaneNode is undefined on a worker node', (t) => {
  t.is(localControlPlaneNode(fleet)?.address, '10.0.0.1');
  t.is(localControlPlaneNode({ ...fleet, machine: 'm4' }), undefined);
});

test('each secret has its own file under /etc/troupe, separate from the world-readable fleet file', (t) => {
  const files = Object.values(fleetSecretFiles).map((name) => path.resolve(path.dirname(FLEET_FILE), name));
  t.is(new Set([FLEET_FILE, ...files]).size, files.length + 1);
  for (const file of files) t.true(file.startsWith('/etc/troupe/'));
});
