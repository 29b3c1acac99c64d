import test from 'ava';
import type { CacheEntry } from '../../../../runtime/views/resource-cache.js';
import { PastLists } from '../../../../runtime/views/past-lists.js';
import { pastLists as limits } from '../../../../schemas/limits.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const entry = (bytes: number) => ({ bytes: { length: bytes } }) as unknown as CacheEntry;
const cache = {};

test('states read for one page are cached for the next, and expire when unused', async (t) => {
  const clock = new ManualClock();
  const lists = new PastLists(clock);
  const first = lists.of(cache, 7);
  first.add('default/a', entry(10));
  first.add('default/a', undefined);
  t.is(first.states.get('default/a')?.bytes.length, 10, 'the first recorded state is kept');
  await clock.advance(limits.cacheTtlMs * 0.9);
  t.is(lists.of(cache, 7), first);
  await clock.advance(limits.cacheTtlMs * 0.9);
  t.is(lists.of(cache, 7), first);
  await clock.advance(limits.cacheTtlMs * 2.1);
  t.not(lists.of(cache, 7), first);
});

test('past lists share a size limit: the oldest is evicted first, and an oversized one expires', (t) => {
  const lists = new PastLists(new ManualClock());
  const [one, two] = [lists.of(cache, 1), lists.of(cache, 2)];
  one.add('a', entry(limits.bytesMax * 0.6));
  t.true(lists.evictToFit(one));
  two.add('a', entry(limits.bytesMax * 0.6));
  t.true(lists.evictToFit(two));
  t.is(lists.of(cache, 2), two);
  t.not(lists.of(cache, 1), one);
  two.add('b', entry(limits.bytesMax * 0.6));
  t.false(lists.evictToFit(two));
  for (let revision = 10; revision < 10 + limits.listsMax; revision++) lists.of(cache, revision);
  t.not(lists.of(cache, 2), two);
});

test('reloading a cache invalidates its past lists, including those being read', (t) => {
  const lists = new PastLists(new ManualClock());
  const [mine, other] = [lists.of(cache, 1), lists.of({}, 1)];
  lists.invalidate(cache);
  t.deepEqual([mine.isInvalid, other.isInvalid], [true, false]);
  t.not(lists.of(cache, 1), mine);
});
