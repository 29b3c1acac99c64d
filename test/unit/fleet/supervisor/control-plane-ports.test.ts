import test from 'ava';
import { fleetPorts } from '../../../../schemas/fleet/fleet-ports.js';
import { controlPlaneRules } from '../../../../fleet/supervisor/control-plane-ports.js';
import type { MachineRecord } from '../../../../schemas/fleet/machine-record.js';
import type { Fleet } from '../../../../schemas/fleet/machines.js';

const fleet: Fleet = {
  format: 1,
  cluster: 'test',
  clusterId: 'test',
  machine: 'm1',
  data: '/data',
  ports: fleetPorts,
  controlMachines: [
    { name: 'm1', address: '192.0.2.1', publicEndpoint: { port: 443 } },
    { name: 'm2', address: '192.0.2.2' },
  ],
  storeAddress: { address: '192.0.2.100', interface: 'eth0' },
};
const nonVoting = { address: '192.0.2.4', hosts: 1 };

function sourcesByPort(changes: Partial<Fleet>): Record<string, string> {
  const rules = controlPlaneRules({ ...fleet, ...changes }, [{ name: 'm4', nonVoting } as MachineRecord]);
  const groups = [...Map.groupBy(rules, ({ port }) => port)];
  return Object.fromEntries(groups.map(([port, all]) => [port, all.map(({ source }) => source).join(' ')]));
}

test('the store, etcd and the routes of NATS are open only to the machines that use them', (t) => {
  const [anyone, voters] = ['0.0.0.0/0', '192.0.2.2 192.0.2.100'];
  t.deepEqual(sourcesByPort({}), {
    443: anyone,
    6443: anyone,
    16443: anyone,
    14222: anyone,
    14248: voters,
    16379: `${voters} 192.0.2.4`,
    12379: voters,
    12380: voters,
  });
});

test('a non-voting node opens only the API and the join port, and a worker nothing', (t) => {
  t.deepEqual(Object.keys(sourcesByPort({ machine: 'm4', nonVoting })), ['6443', '16443']);
  t.deepEqual(sourcesByPort({ machine: 'm5' }), {});
});
