import test from 'ava';
import { isOutdated, findExcludingPeer } from '../../../../fleet/supervisor/peer-reports.js';
import { nextJoinTime } from '../../../../fleet/state/fleet-records.js';
import type { Fleet } from '../../../../schemas/fleet/machines.js';

const aFleet = (machine: string, names: readonly string[], era?: number): Fleet => ({
  format: 1,
  cluster: 'prod',
  clusterId: 'a1',
  machine,
  data: '/nowhere',
  controlMachines: names.map((name) => ({ name, address: '10.0.0.1' })),
  ports: { redis: 1, nats: 2, natsRoutes: 3, api: 4, join: 5, keeper: 6 },
  era,
});
const all = ['m1', 'm2', 'm3'];
const saidBy = (...fleets: readonly Fleet[]) => new Map(fleets.map((fleet) => [fleet.machine, fleet]));

test('a returning control-plane node detects that it was excluded from the cluster', (t) => {
  const me = aFleet('m2', all);
  t.is(findExcludingPeer(me, saidBy(aFleet('m1', all), aFleet('m3', all))), undefined);
  t.is(findExcludingPeer(me, saidBy(aFleet('m3', ['m3'], 1))), 'm3', 'store recover');
  const without = ['m1', 'm3', 'm4'];
  t.is(findExcludingPeer(me, saidBy(aFleet('m1', without), aFleet('m3', without))), 'm3', 'machines replace');
});

test('a node is not excluded by a peer that has not seen it join, or that was itself excluded', (t) => {
  t.is(findExcludingPeer(aFleet('m3', all), saidBy(aFleet('m1', all), aFleet('m2', ['m1', 'm2']))), undefined);
  t.is(
    findExcludingPeer(aFleet('m3', ['m3'], 1), saidBy(aFleet('m1', ['m1', 'm2']), aFleet('m2', ['m1', 'm2']))),
    undefined,
  );
});

/** The fleet as `machine` sees it, with the given record for m2. */
const withM2 = (machine: string, m2: { address: string; since?: string }): Fleet => {
  const fleet = aFleet(machine, all);
  return {
    ...fleet,
    controlMachines: fleet.controlMachines.map((one) => (one.name === 'm2' ? { ...one, ...m2 } : one)),
  };
};
const first = { address: '10.0.0.2', since: '2027-01-01T00:00:00.000Z' };
const second = { address: '10.0.0.4', since: '2027-02-01T00:00:00.000Z' };

test('a node whose name was given to a replacement is excluded, even if that has the same address', (t) => {
  const me = withM2('m2', first);
  t.is(findExcludingPeer(me, saidBy(withM2('m1', second))), 'm1', 'one peer that knows the replacement is enough');
  t.is(findExcludingPeer(me, saidBy(withM2('m3', { ...second, address: first.address }))), 'm3');
  const undated = { address: second.address };
  t.is(findExcludingPeer(me, saidBy(withM2('m1', undated), withM2('m3', undated))), 'm3');
});

test('a replacement is not excluded by an outdated peer, nor a node by peers that report no join times', (t) => {
  t.is(findExcludingPeer(withM2('m2', second), saidBy(withM2('m1', second), withM2('m3', first))), undefined);
  const undated = { address: first.address };
  t.is(findExcludingPeer(withM2('m2', first), saidBy(withM2('m1', undated), withM2('m3', undated))), undefined);
});

test('a peer from a later era excludes a node, whatever member names it lists', (t) => {
  t.is(findExcludingPeer(aFleet('m2', all), saidBy(aFleet('m3', all, 1))), 'm3');
});

test('a node whose address has changed is not excluded by peers that still have the old one', (t) => {
  const moved = withM2('m2', { ...first, address: '10.0.0.12' });
  t.is(findExcludingPeer(moved, saidBy(withM2('m1', first), withM2('m3', first))), undefined);
});

test('a worker ignores reports of an earlier era or revision, and settles a tie by the first node', (t) => {
  const worker = { ...aFleet('w1', all, 1), revision: 20 };
  const report = (machine: string, era: number, revision?: number) => ({ ...aFleet(machine, all, era), revision });
  t.false(isOutdated(report('m3', 1, 21), worker));
  t.false(isOutdated(report('m3', 2, 5), worker));
  t.true(isOutdated(report('m1', 1, 19), worker));
  t.true(isOutdated(report('m1', 0, 99), worker));
  t.true(isOutdated(report('m2', 1, 20), worker));
  t.false(isOutdated(report('m1', 0), aFleet('w1', all)));
});

test('a control-plane node joins after the others, even if their clock was ahead', (t) => {
  const machines = [{ name: 'm1', ...second, keys: {} }];
  t.is(nextJoinTime(machines, Date.parse(first.since)), '2027-02-01T00:00:00.001Z');
  t.is(nextJoinTime(machines, Date.UTC(2028, 0, 1)), '2028-01-01T00:00:00.000Z');
});
