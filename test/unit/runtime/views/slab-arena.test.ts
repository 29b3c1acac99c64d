import test from 'ava';
import { SlabArena } from '../../../../runtime/views/slab-arena.js';
import { FeedStage, Reader, TYPE } from './feed-stage.js';

test('types use separate slabs, so a quiet type does not retain the memory of a busy one', async (t) => {
  const reader = new Reader(new FeedStage(), 0);
  const slabOf = async (type: string) => {
    const cache = await reader.caches.of(type);
    const bytes = Buffer.from(
      `{"kind":"X","apiVersion":"v1","metadata":{"uid":"u","creationTimestamp":"","name":"a"}}`,
    );
    cache.applyCommits([{ kind: 'put', storeGeneration: 0, revision: 1, key: 'default/a', bytes }]);
    return cache.get('default/a')!.bytes.buffer;
  };
  t.not(await slabOf(TYPE), await slabOf('secrets'));
});

test('slabs grow with their contents, and only a limited number of sparse slabs is reported at once', (t) => {
  const arena = new SlabArena();
  t.is(arena.reserve(100).buffer.length, 16 * 1024);
  const mebibyte = 1024 * 1024;
  const slabs = Array.from({ length: 200 }, () => arena.reserve(mebibyte));
  t.is(slabs.at(-1)!.buffer.length, 4 * mebibyte);
  for (const [i, slab] of slabs.entries()) if (i % 4 !== 0) arena.release(slab, mebibyte);
  const sparse = arena.sparse();
  t.true(sparse.size > 10 && sparse.size <= 16, String(sparse.size));
});

test('the slabs of a few objects stay small, however often they change', (t) => {
  const arena = new SlabArena();
  for (let i = 0; i < 10_000; i++) arena.release(arena.reserve(2_000), 2_000);
  t.is(arena.reserve(2_000).buffer.length, 16 * 1024);
});

test('small short-lived objects beside long-lived ones add at most half to the memory', (t) => {
  for (const count of [100, 800, 3_000, 20_000]) {
    const arena = new SlabArena();
    const lasting = new Set(Array.from({ length: count }, () => arena.reserve(1_000)));
    const lastingBytes = [...lasting].reduce((sum, slab) => sum + slab.buffer.length, 0);
    let mostBytes = 0;
    for (let i = 0; i < 20_000; i++) {
      const slab = arena.reserve(1_000);
      arena.release(slab, 1_000);
      if (!lasting.has(slab)) mostBytes = Math.max(mostBytes, lastingBytes + slab.buffer.length);
    }
    t.true(mostBytes > 0 && mostBytes <= 1.5 * count * 1_000, `${mostBytes} bytes for ${count} objects`);
  }
});
