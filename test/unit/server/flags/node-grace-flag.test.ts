import test from 'ava';
import { parseNodeGraceMs } from '../../../../server/flags/node-grace-flag.js';

test('the node monitor grace period must be a duration of at least 10s', (t) => {
  const graceOf = (nodeMonitorGracePeriod?: string) => parseNodeGraceMs({ nodeMonitorGracePeriod });
  t.deepEqual([graceOf(), graceOf('10s'), graceOf('5m')], [undefined, 10_000, 300_000]);
  t.throws(() => graceOf('5s'), { message: /too short: .* use at least 10s/ });
  t.throws(() => graceOf('soon'), { message: /"soon" is not a duration/ });
});
