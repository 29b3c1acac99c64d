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

const anObject = (name: string, label: string) => {
  const metadata = { uid: name, creationTimestamp: '', name, labels: { label } };
  return Buffer.from(JSON.stringify({ kind: 'X', apiVersion: 'v1', metadata, data: 'x'.repeat(1_000) }));
};

async function aCache() {
  const cache = await new Reader(new FeedStage(), 0).caches.of(TYPE);
  const commit = (kind: 'put' | 'delete', name: string, label = name) => {
    const [key, revision] = [`default/${name}`, cache.revision + 1];
    return cache.applyCommits([{ kind, storeGeneration: 0, revision, key, bytes: anObject(name, label) }])[0]!;
  };
  return { cache, commit };
}

test('a small type whose lasting objects are scattered among short-lived ones is compacted', async (t) => {
  const { cache, commit } = await aCache();
  for (let round = 0; round < 30; round++) {
    commit('put', `lasting-${round}`);
    for (let i = 0; i < 15; i++) for (const kind of ['put', 'delete'] as const) commit(kind, 'brief');
    const slabs = new Set(cache.list().map(({ bytes }) => bytes.buffer));
    const retained = [...slabs].reduce((sum, slab) => sum + slab.byteLength, 0);
    t.true(retained < 200 * 1024, `${retained} bytes in round ${round}`);
  }
});

test('a compaction is due only after a quarter of the live bytes has been released', (t) => {
  const arena = new SlabArena();
  arena.reserve(4_000_000);
  arena.markCompacted();
  arena.release(arena.reserve(300_000), 300_000);
  t.false(arena.hasTurnedOver);
  arena.release(arena.reserve(700_000), 700_000);
  t.true(arena.hasTurnedOver);
});

test('the entry of a deletion does not retain a buffer pool', async (t) => {
  const { commit } = await aCache();
  commit('put', 'a');
  const { bytes } = commit('delete', 'a');
  t.is(bytes.buffer.byteLength, bytes.length);
});

test('the labels of deleted objects are forgotten, and those of a steady workload stay shared', async (t) => {
  const { commit } = await aCache();
  const { labels } = commit('put', 'first', 'web');
  for (let i = 0; i < 200; i++) {
    commit('put', 'other', 'database');
    t.is(commit('put', `web-${i % 2}`, 'web').labels, labels);
  }
  for (let i = 0; i < 100; i++) for (const kind of ['put', 'delete'] as const) commit(kind, `brief-${i}`);
  t.not(commit('put', 'last', 'web').labels, labels);
});
