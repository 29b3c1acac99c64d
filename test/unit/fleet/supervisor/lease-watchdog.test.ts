import test from 'ava';
import { watchPodLease } from '../../../../fleet/supervisor/lease-watchdog.js';
import { ManualClock } from '../../../harness/manual-clock.js';

test('the agent is killed once for each expiry that it does not record', async (t) => {
  const [clock, stop] = [new ManualClock(), new AbortController()];
  let expiryMs: number | undefined = 30_000;
  let kills = 0;
  const readOverdueMs = async () => (expiryMs === undefined ? undefined : clock.monotonic() - expiryMs);
  const watching = watchPodLease({ readOverdueMs, killAgent: () => kills++, clock }, stop.signal);
  const killsAfter = (ms: number) => clock.advance(ms).then(() => kills);
  t.deepEqual([await killsAfter(35_000), await killsAfter(5_000), await killsAfter(60_000)], [0, 1, 1]);
  expiryMs = undefined;
  t.is(await killsAfter(60_000), 1);
  expiryMs = clock.monotonic();
  t.is(await killsAfter(10_000), 2);
  stop.abort();
  await watching;
});
