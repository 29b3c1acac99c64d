import test from 'ava';
import { ParsedRing } from '../../../../runtime/views/parsed-ring.js';
import { cache } from '../../../../schemas/limits.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('parsed objects are dropped once each, by count and by age', async (t) => {
  const clock = new ManualClock();
  const ring = new ParsedRing(4, clock);
  let dropped = '';
  const remember = (...names: string[]) => {
    for (const name of names) ring.remember({ dropParsed: () => void (dropped += name) });
  };
  remember('a', 'b', 'c', 'd', 'e');
  t.is(dropped, 'a');
  await clock.advance(cache.parsedAgeMs);
  remember('f');
  t.is(dropped, 'ab');
  await clock.advance(cache.parsedAgeMs);
  remember('g');
  t.is(dropped, 'abcde');
  remember('h', 'i');
  t.is(dropped, 'abcde');
});
