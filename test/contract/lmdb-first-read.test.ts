import assert from 'node:assert/strict';
import test from 'ava';
import { openLmdb } from './lmdb-stage.js';
import type { StoreStage } from './snapshot-store.js';

const TYPE = 'pods';
const ORIGINAL = 'first';
const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString();

async function put(stage: StoreStage, names: readonly string[], expected: number[], text: string): Promise<number[]> {
  const token = (await stage.store.claim(TYPE, [0], stage.incarnation)).get(0)!;
  const bytes = Buffer.from(text);
  const outcomes = await stage.store.commit(
    TYPE,
    names.map((key, i) => ({ slot: 0, token, key, expected: expected[i] ?? 0, write: { kind: 'put', bytes } })),
  );
  return outcomes.map((outcome) => (outcome.kind === 'committed' ? outcome.revision : 0));
}

test('the first load returns each object once, from log or snapshots, despite concurrent writes', async (t) => {
  const names = Array.from({ length: 30 }, (_, i) => `a/${String(i).padStart(2, '0')}`);
  const { stage: first, end } = await openLmdb({ pageEntriesMax: 4, logEntriesMax: 10 });
  t.teardown(end);
  let stage = first;
  const revisions: number[] = [];
  for (let i = 0; i < names.length; i += 5) revisions.push(...(await put(stage, names.slice(i, i + 5), [], ORIGINAL)));
  await put(stage, ['a/00'], [revisions[0]!], 'changed'); // This log entry supersedes the snapshot.
  for (const writeAfter of [0, 1, 3, 99]) {
    stage = await stage.reopen();
    const seen = new Map<string, string>();
    let pages = 0;
    for await (const page of stage.store.load(TYPE)) {
      for (const { key, bytes } of page) {
        t.false(seen.has(key));
        seen.set(key, textOf(bytes));
      }
      if (pages++ === writeAfter) await put(stage, [`new/${writeAfter}`], [], 'new');
    }
    // The load may miss a new object, which is then in the log.
    for (const key of seen.keys()) if (key.startsWith('new/')) seen.delete(key);
    t.deepEqual([...seen.keys()].sort(), names);
    t.deepEqual([...new Set(seen.values())].sort(), ['changed', ORIGINAL]);
    t.is(seen.get('a/00'), 'changed');
  }
});

test('the first complete scan visits each current object once, and later scans are declined', async (t) => {
  const names = Array.from({ length: 30 }, (_, i) => `a/${String(i).padStart(2, '0')}`);
  const { stage, end } = await openLmdb({ logEntriesMax: 10 });
  t.teardown(end);
  const revisions: number[] = [];
  for (let i = 0; i < names.length; i += 5) revisions.push(...(await put(stage, names.slice(i, i + 5), [], ORIGINAL)));
  await put(stage, ['a/00', 'a/29'], [revisions[0]!, revisions[29]!], 'changed');
  const { store } = await stage.reopen();
  t.throws(() => store.scan!(TYPE, () => assert.fail('ended early'))); // An aborted scan does not count as the first.
  const seen: string[] = [];
  const isRead = store.scan!(TYPE, ({ key, bytes }) => seen.push(`${key} ${textOf(bytes)}`));
  t.true(isRead);
  const texts = names.map((name) => `${name} ${['a/00', 'a/29'].includes(name) ? 'changed' : ORIGINAL}`);
  t.deepEqual(seen.sort(), texts);
  t.false(store.scan!(TYPE, () => t.fail()));
});

test('readWithNeighbours returns the neighbors in the log, or only the object once it is trimmed from there', async (t) => {
  const { stage, end } = await openLmdb({ logEntriesMax: 10 });
  t.teardown(end);
  const near = (key: string) =>
    stage.store.readWithNeighbours!(TYPE, key).map((one) => `${one.key} ${textOf(one.bytes)}`);
  const first = ['a/0', 'a/1', 'a/2'];
  const revisions = await put(stage, first, [], ORIGINAL);
  await put(stage, ['a/1'], [revisions[1]!], 'changed');
  t.deepEqual(near('a/0'), ['a/0 first', 'a/2 first']);
  t.deepEqual(near('a/1'), ['a/1 changed']);
  for (let i = 0; i < 12; i += 4)
    await put(
      stage,
      [0, 1, 2, 3].map((more) => `b/${i + more}`),
      [],
      ORIGINAL,
    );
  t.deepEqual(near('a/0'), ['a/0 first']);
  t.deepEqual(near('a/9'), []);
});
