import test from 'ava';
import { failoverTimings } from '../../../../fleet/failover/failover-timings.js';
import { portLeaseTimings } from '../../../../fleet/failover/port-lease.js';
import { fleetPorts } from '../../../../schemas/fleet/fleet-ports.js';
import { storeLocation } from '../../../../runtime/snapshots/redis/store-url.js';
import { storeHostsOf } from '../../../../runtime/snapshots/redis/store-url.js';
import {
  type Fleet,
  formatOf,
  hasFailoverManagers,
  parseFleetFile,
  storeEndpoint,
} from '../../../../schemas/fleet/machines.js';
import { storeSettings } from '../../../../server/cluster/settings.js';

const released: Fleet = {
  format: 1,
  cluster: 'troupe',
  clusterId: 'id',
  machine: 'm1',
  controlMachines: [1, 3, 2].map((number) => ({ name: `m${number}`, address: `10.0.${number}.5` })),
  ports: fleetPorts,
  data: '/data',
};
const leased: Fleet = { ...released, storePort: 16380 };

test('the store port closes before the next primary may open its own', (t) => {
  t.true(
    portLeaseTimings.ticketMs + portLeaseTimings.openMs < failoverTimings.addressLeaseMs + failoverTimings.kernelLateMs,
  );
});

test("the third node makes clients try every node's store port, but not in a cluster of an earlier release", (t) => {
  const { url } = storeSettings({ store: `rediss://${storeLocation(storeEndpoint(leased))}` });
  t.deepEqual([storeHostsOf(new URL(url)), new URL(url).port], [['10.0.1.5', '10.0.2.5', '10.0.3.5'], '16380']);
  for (const fleet of [released, { ...leased, controlMachines: leased.controlMachines.slice(0, 2) }]) {
    t.false(hasFailoverManagers(fleet));
    t.is(storeLocation(storeEndpoint(fleet)), '10.0.1.5:16379');
  }
});

test('only the files of machines that use the leased port get a format that earlier releases refuse', (t) => {
  const nonVoting = { machine: 'm4', nonVoting: { address: '10.0.4.5', hosts: 1 } };
  const fleets = [
    released,
    { ...released, ...nonVoting },
    { ...leased, machine: 'w1' },
    leased,
    { ...leased, ...nonVoting },
  ];
  t.deepEqual(
    fleets.map((fleet) => parseFleetFile(JSON.stringify({ ...fleet, format: formatOf(fleet) })).format),
    [1, 2, 1, 3, 3],
  );
});
