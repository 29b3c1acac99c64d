import test from 'ava';
import { AnnouncingLease } from '../../../../node-agent/network/balancers/announcing-lease.js';

test('a node that starts or returns adds no address until its Services have had time to catch up', (t) => {
  const lease = new AnnouncingLease();
  const mayAddAfter = (seconds: number) => {
    lease.renew(seconds * 1_000);
    return lease.mayAddAddresses;
  };
  t.false(lease.mayAddAddresses);
  t.deepEqual([0, 0.5, 5, 10, 22].map(mayAddAfter), [false, false, true, true, true]);
  t.deepEqual([90, 91, 95].map(mayAddAfter), [false, false, true]);
  t.is(lease.endMs, 110_000);
});
