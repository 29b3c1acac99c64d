import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { loadKubeconfig } from '../../../../client/kubeconfig/load-kubeconfig.js';
import { fleetPorts } from '../../../../schemas/fleet/fleet-ports.js';
import { adminKubeconfig } from '../../../../fleet/supervisor/admin-kubeconfig.js';
import { kubeconfig } from '../../../../gateway/access/kubeconfig.js';
import type { Fleet } from '../../../../schemas/fleet/machines.js';

const own = kubeconfig({
  server: 'https://127.0.0.1:6443',
  caPem: 'ca',
  user: { certificatePem: 'cert', keyPem: 'key' },
  name: 'troupe',
});
const fleet: Fleet = {
  format: 3,
  cluster: 'troupe',
  clusterId: 'id',
  machine: 'm2',
  controlMachines: [1, 2, 3].map((number) => ({ name: `m${number}`, address: `192.0.2.${number}` })),
  ports: fleetPorts,
  data: '/data',
  storePort: 16380,
};

test('the admin kubeconfig selects this node, and has a context with the same credentials for each', (t) => {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-kubeconfig-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  const file = path.join(directory, 'config');
  writeFileSync(file, adminKubeconfig(own, fleet));
  const read = (context?: string): readonly unknown[] => {
    const { cluster, user } = loadKubeconfig([file], context);
    return [
      cluster.text('server'),
      cluster.content('certificate-authority'),
      user.content('client-key'),
      cluster.list('extensions').length,
    ];
  };
  t.deepEqual(read(), ['https://192.0.2.2:6443', 'ca', 'key', 1]);
  t.deepEqual(read('troupe@m3'), ['https://192.0.2.3:6443', 'ca', 'key', 0]);
});

test("with the API's virtual IP, only the server differs from the gateway's kubeconfig", (t) => {
  const apiAddress = { address: '192.0.2.101', interface: 'eth0' };
  t.is(adminKubeconfig(own, { ...fleet, apiAddress }), own.replace('127.0.0.1', apiAddress.address));
});
