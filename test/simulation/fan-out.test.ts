import test from 'ava';
import { countFanOut } from './full/count-fan-out.js';

test('from 1 to 8 hosts and gateways, bytes per write grow by at most 30 % and commits stay batched', async (t) => {
  const [one, eight] = [await countFanOut(1), await countFanOut(8)];
  t.log({ one, eight });
  for (const load of ['unwatched', 'watched'] as const) {
    t.true(one[load].bytesPerWrite > 4_000, 'the request and the reply are counted');
    t.true(eight[load].bytesPerWrite <= 1.3 * one[load].bytesPerWrite, `bytes, ${load}`);
    for (const counts of [one, eight]) t.true(counts[load].batchesPerWrite <= 0.1, `batches, ${load}`);
  }
  t.deepEqual([one.events, eight.events], [1_024, 1_024]);
});
