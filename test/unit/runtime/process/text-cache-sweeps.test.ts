import test from 'ava';
import { startTextCacheSweeps } from '../../../../runtime/process/text-cache-sweeps.js';
import { sharedTextCache } from '../../../../schemas/meta/text-cache.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('a shared cache keeps the entries that are in use, forgets the others, and stays bounded', async (t) => {
  const [clock, cache] = [new ManualClock(), sharedTextCache<number>(2)];
  const stop = startTextCacheSweeps(clock);
  cache.set('used', 1);
  cache.set('unused', 2);
  for (let minute = 0; minute < 2; minute++) {
    await clock.advance(60_000);
    t.is(cache.get('used'), 1);
  }
  t.deepEqual([cache.size, cache.get('unused')], [1, undefined]);
  await clock.advance(60_000);
  for (const key of ['second', 'third']) cache.set(key, 3);
  t.is(cache.size, 1, 'an entry that awaits its removal counts too');
  stop();
  await clock.advance(180_000);
  t.is(cache.size, 1);
});
