import test from 'ava';
import { watchAddress } from '../../../../server/node/watch-address.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('an address is reported once it has settled, once, and not after the watch has stopped', async (t) => {
  const clock = new ManualClock();
  const reported: string[] = [];
  let address = 'home';
  const watch = watchAddress(
    clock,
    () => address,
    30_000,
    async () => void reported.push(address),
  );
  const keep = (next: string, ms: number) => {
    address = next;
    return clock.advance(ms);
  };
  await keep('train', 20_000);
  await keep('home', 10_000);
  await keep('office', 20_000);
  t.deepEqual(reported, []);
  await clock.advance(600_000);
  t.deepEqual(reported, ['office']);
  watch.cancel();
  await keep('home', 600_000);
  t.deepEqual(reported, ['office']);
});
