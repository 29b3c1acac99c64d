import test from 'ava';
import {
  type AddressChange,
  formatMoveInstructions,
  findMoveProblem,
  withOwnAddress,
} from '../../../../fleet/recovery/address-change.js';
import { describeLostAddress } from '../../../../fleet/state/own-address.js';
import { adminStoreEndpoint } from '../../../../fleet/store/store-access.js';
import type { Fleet } from '../../../../schemas/fleet/machines.js';

const shared = {
  storeAddress: { address: '192.0.2.100', interface: 'eth0' },
  apiAddress: { address: '192.0.2.101', interface: 'eth0' },
};
const aFleet = (machine: string, count: number, more: Partial<Fleet> = {}): Fleet => ({
  format: 1,
  cluster: 'prod',
  clusterId: 'a1',
  machine,
  data: '/nowhere',
  controlMachines: [1, 2, 3].slice(0, count).map((n) => ({ name: `m${n}`, address: `192.0.2.${n}` })),
  ports: { redis: 1, nats: 2, natsRoutes: 3, api: 6443, join: 5, keeper: 6 },
  ...more,
});
const subnetOf = (own: string) => (other: string) => other.startsWith(own.replace(/\d+$/, ''));
const why = (fleet: Fleet, change: AddressChange, ...peers: readonly Fleet[]) =>
  findMoveProblem(fleet, change, new Map(peers.map((peer) => [peer.machine, peer])), subnetOf(change.address)) ??
  'moves';

test('a node can change its address if it has the only Redis primary or another node responds', (t) => {
  const change = { address: '192.0.2.12' };
  t.is(why(aFleet('m1', 1), change), 'moves');
  t.is(why(aFleet('m1', 2), change), 'moves');
  t.is(why(aFleet('m2', 3, shared), change, aFleet('m3', 3, shared)), 'moves');
  t.regex(why(aFleet('m2', 2), change), /no other control-plane node answers.*change-address ADDRESS --node m1/);
  t.regex(why(aFleet('m1', 3, shared), change), /no other control-plane node answers.*recover --address 192.0.2.12/);
  t.regex(why(aFleet('m2', 3, shared), change, aFleet('m3', 3, { era: 1 })), /m3 reports that this node was replaced/);
});

test('unusable addresses are rejected', (t) => {
  const [single, three] = [aFleet('m1', 1, shared), aFleet('m1', 3, shared)];
  t.regex(why(single, { address: '127.0.0.1' }), /loopback/);
  t.regex(why(three, { address: '192.0.2.2' }), /address of m2/);
  t.regex(why(three, { address: '192.0.2.101' }), /must all differ/);
  t.regex(why(three, { address: '198.51.100.1' }), /192.0.2.100 is not on the subnet/);
  t.regex(why(three, { address: '192.0.2.11', apiAddress: '192.0.2.102' }), /only while the cluster has one/);
  t.regex(why(single, { address: '198.51.100.1', apiAddress: '192.0.2.102' }), /192.0.2.102 is not on the subnet/);
});

test('an address change prints instructions for workers, kubeconfigs and shared addresses', (t) => {
  const address = '198.51.100.1';
  const moved = withOwnAddress(aFleet('m1', 1, shared), { address, apiAddress: '198.51.100.101' }, 'eth1');
  t.deepEqual(moved.apiAddress, { address: '198.51.100.101', interface: 'eth1' });
  const text = formatMoveInstructions(moved, '/etc/troupe/admin.kubeconfig', subnetOf(address));
  t.regex(text, /change-address 198.51.100.1 --node m1/);
  t.regex(text, /set-cluster prod --server https:\/\/198.51.100.1:6443/);
  t.regex(text, /does not contain 192.0.2.100\. /);
  t.notRegex(
    formatMoveInstructions(aFleet('m2', 3, shared), 'file', subnetOf('192.0.2.2')),
    /change-address|set-cluster/,
  );
});

test('a lost address is reported with its fix, and commands reach a local Redis primary without it', (t) => {
  t.regex(describeLostAddress(aFleet('m1', 1))!, /^[^\n]*no longer has its IP address 192.0.2.1: .*change-address/);
  t.is(describeLostAddress(aFleet('w1', 1)), undefined);
  t.is(describeLostAddress(aFleet('m1', 1, { controlMachines: [{ name: 'm1', address: '127.0.0.1' }] })), undefined);
  const fleets = [aFleet('m1', 2), aFleet('m2', 2), aFleet('m1', 3, shared)];
  t.deepEqual(
    fleets.flatMap((fleet) => adminStoreEndpoint(fleet).hosts),
    ['127.0.0.1', '192.0.2.1', '192.0.2.100'],
  );
});
