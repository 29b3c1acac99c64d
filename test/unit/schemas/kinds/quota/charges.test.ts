import test from 'ava';
import { applyAccounting, chargesOf } from '../../../../../schemas/kinds/quota/charges.js';
import { quota as limits } from '../../../../../schemas/limits.js';

const aQuota = (hard: Record<string, string>, used: Record<string, string>, annotations?: Record<string, string>) => ({
  apiVersion: 'v1',
  kind: 'ResourceQuota',
  metadata: {
    name: 'q',
    namespace: 'default',
    uid: 'u',
    resourceVersion: '1',
    creationTimestamp: '',
    ...(annotations && { annotations }),
  },
  spec: { hard },
  status: { hard, used },
});
const charge = (id: string, memory: string) => ({
  id,
  type: 'pods',
  amounts: { pods: '1', 'requests.memory': memory },
});
const hard = { pods: '9', 'requests.memory': '4Gi' };
const none = { pods: '0', 'requests.memory': '0' };

test('charges apply in order, and one that exceeds the quota does not block later ones', (t) => {
  const quota = aQuota(hard, none, { own: '1' });
  const charges = [charge('a', '3Gi'), charge('b', '2Gi'), charge('c', '1Gi'), charge('a', '3Gi')];
  const next = applyAccounting(quota, { charges }, 7);
  t.deepEqual(next.status?.used, { pods: '2', 'requests.memory': '4Gi' });
  t.deepEqual([...chargesOf(next).keys()], ['a', 'c']);
  t.is(
    applyAccounting(next, { charges: [charge('d', '1')] }, 8),
    next,
    'the quota is unchanged if every charge is denied',
  );
  const settled = [
    { id: 'a', isUsed: false },
    { id: 'c', isUsed: true },
    { id: 'b', isUsed: false },
  ];
  const after = applyAccounting(next, { settled }, 9);
  t.deepEqual(after.status?.used, { pods: '1', 'requests.memory': '1Gi' });
  t.deepEqual(
    [...chargesOf(after).keys()],
    ['c'],
    'the charge of a successful write stays until a recount sees the object',
  );
  const count = { hard, used: { pods: '1', 'requests.memory': '1Gi' }, seen: ['c'] };
  t.deepEqual(applyAccounting(after, { count }, 9).metadata.annotations, { own: '1' });
});

test('a recount includes pending charges that it has not seen, until they expire', (t) => {
  const charged = applyAccounting(aQuota(hard, none), { charges: [charge('a', '1Gi'), charge('b', '2Gi')] }, 1_000);
  const count = { hard, used: { pods: '5', 'requests.memory': '512Mi' }, seen: ['a'] };
  const next = applyAccounting(charged, { count }, 2_000);
  t.deepEqual(next.status?.used, { pods: '6', 'requests.memory': '2560Mi' });
  t.deepEqual([...chargesOf(next).keys()], ['b']);
  const last = applyAccounting(next, { count }, 1_000 + limits.chargeMs);
  t.deepEqual(last.status?.used, count.used);
  t.is(last.metadata.annotations, undefined);
});

test('a charge with a future timestamp expires after the usual time from when it is first seen', (t) => {
  const ahead = applyAccounting(aQuota(hard, none), { charges: [charge('a', '1Gi')] }, 3_600_000);
  const count = { hard, used: none, seen: [] };
  const seen = applyAccounting(ahead, { count }, 1_000);
  t.is(chargesOf(seen).size, 1);
  t.is(chargesOf(applyAccounting(seen, { count }, 1_000 + limits.chargeMs)).size, 0);
});

test('a malformed charges annotation is ignored', (t) => {
  for (const text of ['', '7', 'null', '{"a":1,"b":null,"c":{"atMs":1,"amounts":{"pods":"many"}}}']) {
    const quota = aQuota(hard, none, { 'quota.troupe.dev/charges': text });
    t.is(chargesOf(quota).size, 0);
    t.deepEqual(applyAccounting(quota, { charges: [charge('a', '1Gi')] }, 1).status?.used, {
      pods: '1',
      'requests.memory': '1Gi',
    });
  }
});

test('beyond the maximum number of charges, only the newest are recorded', (t) => {
  const charges = Array.from({ length: limits.chargesMax + 5 }, (_, i) => ({
    id: `c${i}`,
    type: 'pods',
    amounts: { pods: '1' },
  }));
  const next = applyAccounting(aQuota({ pods: '9999' }, { pods: '0' }), { charges }, 1);
  t.deepEqual(next.status?.used, { pods: String(charges.length) });
  t.deepEqual(
    [chargesOf(next).size, chargesOf(next).has('c5'), chargesOf(next).has('c4')],
    [limits.chargesMax, true, false],
  );
});
