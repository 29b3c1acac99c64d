import test from 'ava';
import { judgeFleet } from '../../../../fleet/health/judge-fleet.js';
import { failing, WORKING } from '../../../../fleet/health/probe.js';
import { type FleetHealth, lossOf } from '../../../../schemas/fleet/fleet-health.js';
import type { Fleet } from '../../../../schemas/fleet/machines.js';
import type { AddedServerHealth, MemberHealth } from '../../../../schemas/fleet/member-health.js';
import { aFleet, aRecord, NAMES, PARTS } from './health-records.js';

/** `null` stands for a node that does not respond. `all` applies to every node. */
type Changes = Readonly<Record<string, Partial<MemberHealth> | null>>;

function judge(changes: Changes, fleet: Fleet = aFleet()): FleetHealth {
  const recordOf = (name: string) =>
    changes[name] === null ? undefined : { ...aRecord(name), ...changes['all'], ...changes[name] };
  return judgeFleet(fleet, new Map(NAMES.map((name) => [name, recordOf(name)])));
}

const verdicts = (changes: Changes, fleet?: Fleet): string =>
  Object.values(judge(changes, fleet).voters)
    .map(({ verdict }) => verdict)
    .join(' ');
const broken = (part: string): Partial<MemberHealth> => ({
  parts: { ...aRecord('').parts, [part]: failing('is broken') },
});
const aServer = (more: Partial<AddedServerHealth>): Changes => ({
  all: { addedServers: [{ ...WORKING, name: 'events', holdsData: true, addresses: [], isLocal: false, ...more }] },
});

test('any one of three working nodes may be lost', (t) => {
  t.is(verdicts({}), 'safe safe safe');
  t.deepEqual(judge({}).faults, []);
});

for (const part of PARTS)
  test(`a node with a broken ${part} is the only one that may be lost`, (t) => {
    t.is(verdicts({ m2: broken(part) }), 'unsafe safe unsafe');
    t.regex(judge({ m2: broken(part) }).voters['m1']!.reasons.join(), /on m2 is broken$/);
  });

test('no node may be lost if two have broken parts', (t) => {
  t.is(verdicts({ m2: broken('redis'), m3: broken('voter') }), 'unsafe unsafe unsafe');
});

test('a silent node makes the loss of others unknown, or unsafe once they miss it too', (t) => {
  t.is(verdicts({ m3: null }), 'unknown unknown safe');
  t.is(verdicts({ m3: null, m1: { routes: ['m2'] } }), 'unsafe unsafe safe');
  t.is(verdicts({ m1: null, m2: null, m3: null }), 'unknown unknown unknown');
});

test('a working Redis does not count until the primary and the election know it', (t) => {
  t.is(verdicts({ all: { agreement: { primary: 'm1', term: 3, members: ['m1', 'm2'] } } }), 'unsafe unsafe safe');
  t.is(verdicts({ m1: { replication: { primary: 'm1', term: 3, replicas: ['m2'] } } }), 'unsafe unsafe safe');
  t.is(verdicts({ m3: { replication: { primary: 'm1', term: 1, replicas: [] } } }), 'unsafe unsafe safe');
  t.is(verdicts({ m3: { replication: { primary: 'm3', term: 3, replicas: [] } } }), 'unsafe unsafe safe');
  t.is(verdicts({ all: { agreement: { term: 4, members: NAMES } } }), 'unsafe unsafe unsafe');
});

test('the node that connects two others may not be lost', (t) => {
  t.is(verdicts({ m2: { routes: ['m1'] } }), 'unsafe safe safe');
});

test('a nearly full disk and a wrong clock are faults of their node', (t) => {
  t.is(verdicts({ m3: { freeDiskBytes: 2 ** 20 } }), 'unsafe unsafe safe');
  t.is(verdicts({ m3: { clockOffsetMs: 2_000 } }), 'safe safe safe');
  // The asker's own clock is the wrong one.
  const { faults } = judge({ m1: { clockOffsetMs: -3_600_000 }, m3: { clockOffsetMs: -3_600_000 } });
  t.deepEqual(
    faults.map(({ message }) => message),
    ['the clock of m2 is 3600 s ahead of that of m1'],
  );
});

test('a drained node is not relied on', (t) => {
  const controlMachines = aFleet().controlMachines.map((node) => ({ ...node, isLeaving: node.name === 'm1' }));
  t.is(verdicts({}, aFleet({ controlMachines })), 'safe unsafe unsafe');
});

test('without failover, only the first node is needed', (t) => {
  const fleet = aFleet({ storePort: undefined });
  t.is(verdicts({ m3: null }, fleet), 'unsafe safe safe');
  t.is(verdicts({ m1: broken('redis') }, fleet), 'unsafe unsafe unsafe');
});

test('a machine that runs an added store server may not be lost, whatever its role', (t) => {
  t.is(verdicts(aServer({ addresses: ['10.0.0.2'] })), 'safe unsafe safe');
  const health = judge(aServer({ addresses: ['10.0.0.9'] }));
  const ofWorker = (address: string, from = health) => lossOf(from, { name: 'w', role: 'pods', address }).verdict;
  t.deepEqual([ofWorker('10.0.0.9'), ofWorker('10.0.0.8')], ['unsafe', 'safe']);
  t.is(ofWorker('10.0.0.8', judge({ all: { addedServers: undefined } })), 'unknown');
});

test('an added store server that is down is reported once, and blocks only if it holds data', (t) => {
  const down = failing('does not respond');
  t.deepEqual(
    judge(aServer(down)).faults.map(({ message }) => message),
    ['the store server events does not respond'],
  );
  t.is(verdicts(aServer(down)), 'unsafe unsafe unsafe');
  t.is(verdicts(aServer({ ...down, holdsData: false })), 'safe safe safe');
});
