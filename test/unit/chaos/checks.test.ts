import test from 'ava';
import { leaseCheck, ownerCheck, checkObject } from '../../../chaos/checks.js';
import { pick } from '../../../runtime/admin/selector.js';
import { ShardChecker } from '../../../chaos/shard-checker.js';
import { WatchChecker } from '../../../chaos/watch-checker.js';
import type { HostReport } from '../../../schemas/messages/admin.js';

const shard = (slot: number, epoch: number) => ({
  slot,
  epoch,
  storeGeneration: 0,
  actors: 0,
  waiting: 0,
  restarts: 0,
  living: [],
});

const aHost = (host: string, slots: Readonly<Record<number, number>>, facts: Partial<HostReport> = {}): HostReport => ({
  host,
  incarnation: `${host}~1`,
  pid: 1,
  upMs: 0,
  mayAct: true,
  isLeaving: false,
  leasesLost: 0,
  living: ['h1', 'h2'],
  commits: 0,
  commitsPerSecond: 0,
  pending: 0,
  claimed: 0,
  types: [
    {
      type: 'pods',
      kind: 'resource',
      slots: 3,
      shards: Object.entries(slots).map(([slot, epoch]) => shard(Number(slot), epoch)),
    },
  ],
  ...facts,
});

test('a shard counts as unowned if no host has it, or only a host that may not act', (t) => {
  const record = new ShardChecker();
  t.deepEqual(record.observe([aHost('h1', { 0: 1, 1: 1 }), aHost('h2', { 2: 1 })]), { shards: 3, withoutOwner: [] });
  t.deepEqual(record.observe([aHost('h1', { 0: 1, 1: 1 })]).withoutOwner, ['pods#2']);
  const frozen = record.observe([aHost('h1', { 0: 1, 1: 1 }), aHost('h2', { 2: 1 }, { mayAct: false })]);
  t.is(ownerCheck(frozen).verdict, 'broken');
});

test('a shard may move at a newer epoch, and never at the same one', (t) => {
  const record = new ShardChecker();
  record.observe([aHost('h1', { 0: 1 })]);
  record.observe([aHost('h1', { 0: 1 }), aHost('h2', { 0: 2 })]);
  t.deepEqual(record.violations, []);
  record.observe([aHost('h1', { 0: 2 })]);
  t.is(record.violations.length, 1);
  t.regex(record.violations[0]!, /^pods#0@0\.2 was held by both h2 and h1/);
});

test('lost leases count from the start of the run, across restarts, except on hosts hit by a fault', (t) => {
  const record = new ShardChecker();
  const sees = (host: string, leasesLost: number, pid = 1) => record.observe([aHost(host, {}, { leasesLost, pid })]);
  sees('h1', 3);
  sees('h1', 4);
  sees('h1', 1, 2);
  sees('h2', 0);
  sees('h2', 5);
  t.deepEqual(record.leasesLost(new Set(['h2'])), [{ host: 'h1', count: 2 }]);
  t.is(leaseCheck(record, new Set(['h2']), 60_000).verdict, 'broken');
  t.is(leaseCheck(record, new Set(['h2']), 30 * 60_000).verdict, 'held', 'one lost lease per ten minutes is tolerated');
  t.is(leaseCheck(record, new Set(['h1', 'h2']), 60_000).verdict, 'held');
});

test('an object must match the acknowledged write or a write with an unknown outcome', (t) => {
  t.deepEqual(checkObject('a', { confirmed: '2' }, '2'), []);
  t.deepEqual(checkObject('a', { confirmed: '2', indeterminate: { value: '3' } }, '3'), []);
  t.deepEqual(checkObject('a', { confirmed: '2', indeterminate: { value: undefined } }, undefined), []);
  t.deepEqual(checkObject('a', { confirmed: '2' }, '1'), ['a should be 2 but is 1']);
  t.deepEqual(checkObject('a', { confirmed: undefined }, '1'), ['a should be absent but is 1']);
  t.deepEqual(checkObject('a', { confirmed: '2', indeterminate: { value: '3' } }, undefined), [
    'a should be 2 but is absent',
  ]);
});

test('a watch must see each write once, in order, and no errors', (t) => {
  const nobody = { open: () => Promise.reject(new Error('none')), get: () => Promise.reject(new Error('none')) };
  const watch = new WatchChecker(nobody, 'here');
  const event = (type: 'ADDED' | 'DELETED' | 'BOOKMARK', name: string, resourceVersion: string) =>
    watch.observe({ type, object: { metadata: { name, resourceVersion } } });
  event('ADDED', 'a', '9');
  event('DELETED', 'a', '10');
  event('BOOKMARK', '', '12');
  t.deepEqual(watch.violations, []);
  const put = { name: 'a', kind: 'put', resourceVersion: '9' } as const;
  t.deepEqual(watch.missing([put, { name: 'a', kind: 'delete' }, { ...put, name: 'b', resourceVersion: '11' }]), [
    'put of b',
  ]);
  event('ADDED', 'c', '12');
  watch.observe({
    type: 'ERROR',
    object: { metadata: { name: '', resourceVersion: '' }, code: 410, message: 'too old' },
  });
  t.deepEqual(watch.violations, ['c at 12 came after 12', 'the watch received error 410: too old']);
});

test('a wildcard selector picks a random match, and other characters match literally', (t) => {
  const last = { next: () => 0.99 };
  t.is(pick(['h1', 'h2', 'g1'], 'h*', 'host', last), 'h2');
  t.is(pick(['pods#1', 'pods#11', 'events#1'], 'pods#*', 'shard', { next: () => 0 }), 'pods#1');
  t.is(pick(['a.b', 'axb'], 'a.b', 'host', last), 'a.b');
  t.throws(() => pick(['h1'], 'x', 'host', last), { message: 'no host matches x: choose from h1' });
  t.throws(() => pick([], '*', 'host', last), { message: 'no host matches *: there are none' });
});
