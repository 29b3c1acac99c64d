import test from 'ava';
import { parseNodeGraceMs } from '../../../../server/flags/node-grace-flag.js';

test('a grace of nodes is a duration that outlasts a heartbeat', (t) => {
  const graceOf = (nodeMonitorGracePeriod?: string) => parseNodeGraceMs({ nodeMonitorGracePeriod });
  t.deepEqual([graceOf(), graceOf('10s'), graceOf('5m')], [undefined, 10_000, 300_000]);
  t.throws(() => graceOf('5s'), { message: /too short: .* use at least 10s/ });
  t.throws(() => graceOf('soon'), { message: /"soon" is not a duration/ });
});
