import test from 'ava';
import { fleetPorts } from '../../../../schemas/fleet/fleet-ports.js';
import { availabilityWarning, subnetProblem } from '../../../../fleet/install/shared-addresses.js';
import type { Fleet } from '../../../../schemas/fleet/machines.js';
import { poolProblems } from '../../../../fleet/settings/pool-problems.js';

const plain: Fleet = {
  format: 1,
  cluster: 'troupe',
  clusterId: 'id',
  machine: 'm1',
  controlMachines: [{ name: 'm1', address: '10.0.0.1' }],
  ports: fleetPorts,
  data: '/data',
};
const storeAddress = { address: '10.0.0.100', interface: 'eth0' };
const shared = { ...plain, storeAddress, apiAddress: { address: '10.0.0.101', interface: 'eth0' } };

test("a shared address must be a host address of the machine's subnet", (t) => {
  t.is(subnetProblem('10.0.1.0', '10.0.0.1/23'), undefined);
  for (const address of ['10.0.1.5', '127.0.0.2', '224.0.0.1', '0.0.0.0'])
    t.regex(subnetProblem(address, '10.0.0.1/24') ?? '', /outside this machine's subnet 10\.0\.0\.0\/24/);
  for (const address of ['10.0.0.0', '10.0.0.255'])
    t.regex(subnetProblem(address, '10.0.0.1/24') ?? '', /network or broadcast/);
});

test("the load balancer's pool may not contain an address of the control plane", (t) => {
  const problems = (pool: string) => poolProblems(shared, { '--load-balancer-pool': [pool] }).join();
  t.is(problems('10.0.0.102-10.0.0.110'), '');
  t.regex(problems('10.0.0.101-10.0.0.110'), /contains --api-address 10\.0\.0\.101/);
  t.regex(problems('10.0.0.1-10.0.0.9'), /the address of m1/);
});

test('only three control-plane nodes with a leased port or both shared addresses are highly available', (t) => {
  t.regex(availabilityWarning({ ...plain, storePort: 16380 }, 2) ?? '', /until it has 3/);
  t.is(availabilityWarning({ ...plain, storePort: 16380 }, 3), undefined);
  t.regex(availabilityWarning(plain, 3) ?? '', /neither a store address nor a store port/);
  t.regex(availabilityWarning({ ...plain, storeAddress }, 3) ?? '', /without --api-address/);
  t.regex(availabilityWarning(shared, 2) ?? '', /until it has 3/);
  t.is(availabilityWarning(shared, 3), undefined);
});
