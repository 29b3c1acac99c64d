import test from 'ava';
import { loadAt, readMoment } from '../../../../fleet/backup/store-moment.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { MemoryStore } from '../../../../runtime/snapshots/memory-store.js';
import { slotOf, slotsOf } from '../../../../runtime/snapshots/slots.js';
import type { Newest } from '../../../../runtime/snapshots/snapshot-store.js';
import { processPorts } from '../../../../server/process/process-ports.js';
import { Progress } from '../../../../server/process/progress.js';

const TYPE = 'configmaps';

test('a copy has the objects of its moment, whatever is written before and while they are read', async (t) => {
  const store = new MemoryStore({ ...processPorts(silentLogger, new Progress()), incarnation: 'one' });
  const tokens = await store.claim(TYPE, [...Array(slotsOf(TYPE)).keys()], 'one');
  const write = async (name: string, text: string, kind: 'put' | 'delete' = 'put') => {
    const key = `default/${name}`;
    const [slot, expected] = [slotOf(TYPE, key), (await store.get(TYPE, key))?.revision ?? 0];
    const entry = { slot, token: tokens.get(slot)!, key, expected, write: { kind, bytes: Buffer.from(text) } };
    t.like(await store.commit(TYPE, [entry]), [{ kind: 'committed' }]);
  };
  for (const name of ['changed', 'deleted', 'late', 'same']) await write(name, name);
  const { revision } = (await store.newest([TYPE])).get(TYPE)!;
  for (const name of ['changed', 'changed', 'new', 'new']) await write(name, 'later');
  await write('deleted', 'later', 'delete');
  const found: string[] = [];
  let hasWritten = false;
  for await (const page of loadAt(store, TYPE, revision)) {
    found.push(...page.map(({ bytes }) => Buffer.from(bytes).toString()));
    if (!hasWritten) await write('late', 'later');
    hasWritten = true;
  }
  t.deepEqual(found.sort(), ['changed', 'deleted', 'late', 'same']);
});

test('a moment is what two reads in a row have found, and a store that never rests has none', async (t) => {
  const changingUpTo = (last: number) => {
    let revision = 0;
    return async () =>
      new Map<string, Newest>([[TYPE, { runId: '', storeGeneration: 0, revision: Math.min(++revision, last) }]]);
  };
  t.is((await readMoment(changingUpTo(5))).get(TYPE)!.revision, 5);
  await t.throwsAsync(readMoment(changingUpTo(Infinity)), { message: /changes faster/ });
});
