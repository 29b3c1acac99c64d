import test from 'ava';
import { findRejoinProblems } from '../../../../fleet/install/join.js';
import { canResumeJoin } from '../../../../fleet/install/repeat-join.js';
import { isFormerMember } from '../../../../fleet/supervisor/former-member.js';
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
const plain = { isControl: false, isReplacing: false };

test('a worker can rejoin with a plain token, but not with a control-plane or replacement token', (t) => {
  const why = (token: typeof plain) => findRejoinProblems(token, aFleet('m4'), aFleet('m1', { era: 1 })).join();
  t.is(why(plain), '');
  t.regex(
    why({ ...plain, isControl: true }),
    /is for a control-plane node, but m4 is already in .*reset.*machines remove m4/,
  );
  t.regex(why({ ...plain, isReplacing: true }), /is for a replacement machine, but m4 is already in/);
});

test('a worker cannot rejoin through a node that is no longer part of the cluster', (t) => {
  t.deepEqual(findRejoinProblems(plain, aFleet('m4', { era: 1 }), aFleet('m1')), [
    'the token was issued by m1, which is no longer part of the cluster',
  ]);
});

test('a control-plane node resumes its join only while the same cluster lists it', (t) => {
  const [control, replacing] = [
    { ...plain, isControl: true },
    { isControl: true, isReplacing: true },
  ];
  t.true(canResumeJoin(control, aFleet('m2'), aFleet('m1')));
  t.true(canResumeJoin(replacing, aFleet('m2', { joinsVoters: true }), aFleet('m1')));
  for (const token of [plain, replacing]) t.false(canResumeJoin(token, aFleet('m2'), aFleet('m1')));
  t.false(canResumeJoin(control, aFleet('m4'), aFleet('m1')));
  for (const other of [{ era: 1 }, { clusterId: 'b2' }, { controlMachines: [{ name: 'm2', address: '10.0.0.9' }] }])
    t.false(canResumeJoin(control, aFleet('m2'), aFleet('m1', other)));
});

test('a node is a former member only by a later era, a successor, or a newer list without it', (t) => {
  const own = aFleet('m3', { revision: 5 });
  const without = own.controlMachines.slice(0, 2);
  t.false(isFormerMember(own, aFleet('m1', { revision: 9 })));
  t.false(isFormerMember(own, aFleet('m1', { revision: 4, controlMachines: without })), 'it has not seen the join');
  t.true(isFormerMember(own, aFleet('m1', { revision: 9, controlMachines: without })));
  t.true(isFormerMember(own, aFleet('m1', { era: 1 })));
  t.false(isFormerMember({ ...own, era: 1 }, aFleet('m1', { revision: 9, controlMachines: without })));
  t.false(isFormerMember(aFleet('m4'), aFleet('m1', { era: 1 })), 'a worker reconnects instead');
  const joinedAt = (since: string): Partial<Fleet> => ({
    controlMachines: [{ name: 'm3', address: '10.0.0.3', since }],
  });
  t.true(isFormerMember(aFleet('m3', joinedAt('2020')), aFleet('m1', joinedAt('2021'))));
});
