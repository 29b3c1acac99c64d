import test from 'ava';
import {
  controlPlaneOf,
  isFixedPrimary,
  findRecoveryBlocker,
  findRemoveBlocker,
  findReplaceBlocker,
} from '../../../../fleet/maintenance/quorum-rules.js';
import type { Fleet } from '../../../../schemas/fleet/machines.js';

const all = ['m1', 'm2', 'm3'];
const aFleet = (machine: string, more: Partial<Fleet> = {}): Fleet => ({
  format: 1,
  cluster: 'prod',
  clusterId: 'a1',
  machine,
  data: '/nowhere',
  controlMachines: all.map((name, index) => ({ name, address: `10.0.0.${index + 1}` })),
  ports: { redis: 1, nats: 2, natsRoutes: 3, api: 4, join: 5, keeper: 6 },
  ...more,
});
const shared = { storeAddress: { address: '10.0.0.100', interface: 'eth0' } };
const kept = controlPlaneOf(aFleet('m1', shared));
const unkept = controlPlaneOf(aFleet('m1'));
const saidBy = (...fleets: readonly Fleet[]) => new Map(fleets.map((fleet) => [fleet.machine, fleet]));

test('without a shared address, the first node runs the only primary and cannot be replaced or removed', (t) => {
  t.deepEqual(
    all.map((name) => isFixedPrimary(name, unkept)),
    [true, false, false],
  );
  t.regex(
    findReplaceBlocker('m1', unkept)!,
    /^cannot replace m1, which runs the cluster's only Redis primary.*store recover/,
  );
  t.regex(findRemoveBlocker('m1', unkept)!, /cannot remove m1: it runs the cluster's only Redis primary/);
  t.is(findReplaceBlocker('m3', unkept), undefined);
  t.is(findRemoveBlocker('m3', unkept), undefined);
});

test('with automatic failover, each of the three nodes can be replaced but not removed', (t) => {
  for (const name of all) {
    t.is(findReplaceBlocker(name, kept), undefined);
    t.regex(findRemoveBlocker(name, kept)!, new RegExp(`machines replace ${name}`));
  }
});

test('without automatic failover, recovery is allowed if the primary is lost, even if a peer responds', (t) => {
  t.is(findRecoveryBlocker(aFleet('m2'), saidBy(aFleet('m3'))), undefined);
  t.regex(
    findRecoveryBlocker(aFleet('m2'), saidBy(aFleet('m3'), aFleet('m1')))!,
    /^recovery is not needed: m1 runs .* it is responding/,
  );
  t.regex(
    findRecoveryBlocker(aFleet('m1'), saidBy(aFleet('m3')))!,
    /^recovery is not needed: m1 runs .* m3 is responding/,
  );
});

test('a node cannot recover the store after another node already has', (t) => {
  t.regex(
    findRecoveryBlocker(aFleet('m3'), saidBy(aFleet('m2', { era: 1 })))!,
    /^m2 reports that m3 is no longer part/,
  );
});

test('with automatic failover, a node that merely responds does not rule a recovery out', (t) => {
  t.is(findRecoveryBlocker(aFleet('m2', shared), saidBy()), undefined);
  t.is(findRecoveryBlocker(aFleet('m2', shared), saidBy(aFleet('m3', shared))), undefined);
});
