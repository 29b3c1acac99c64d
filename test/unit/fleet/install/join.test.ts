import test from 'ava';
import { findRejoinProblems } from '../../../../fleet/install/join.js';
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

test('a machine that runs pods finds its cluster again by a plain token, and by none that would make it something else', (t) => {
  const why = (token: typeof plain) => findRejoinProblems(token, aFleet('m4'), aFleet('m1', { era: 1 })).join();
  t.is(why(plain), '');
  t.regex(
    why({ ...plain, isControl: true }),
    /is for a control-plane node, but m4 is already in .*reset.*machines remove m4/,
  );
  t.regex(why({ ...plain, isReplacing: true }), /is for a replacement machine, but m4 is already in/);
});

test('it is not led back to a machine that was left behind', (t) => {
  t.deepEqual(findRejoinProblems(plain, aFleet('m4', { era: 1 }), aFleet('m1')), [
    'the token was issued by m1, which is no longer part of the cluster',
  ]);
});
