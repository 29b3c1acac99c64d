/** A process with many objects and little CPU time must still be able to start its controllers. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import test from 'ava';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import { FreshViews } from '../../../../runtime/reconcile/fresh-views.js';
import { ScanGate } from '../../../../runtime/reconcile/scan-gate.js';
import { LiveViews } from '../../../../runtime/views/live-views.js';
import { NewestReader } from '../../../../runtime/views/newest-reader.js';
import type { ChangeListener } from '../../../../runtime/views/resource-cache.js';
import { freshness } from '../../../../schemas/limits.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';
import { pinnedCaches } from '../../../harness/stage/pinned-caches.js';

const entryOf = (key: string, spec: string) => ({ key, object: { spec } });

test('large views are filled over several turns, and contain the changes of that time', async (t) => {
  const entries = new Map(Array.from({ length: 3_000 }, (_, i) => [`${i}`, entryOf(`${i}`, 'old')]));
  const listeners: ChangeListener[] = [];
  const cache = {
    list: () => [...entries.values()],
    get: (key: string) => entries.get(key),
    subscribe: (listener: ChangeListener) => listeners.push(listener),
  } as never;
  const change = (kind: string, key: string) => {
    const entry = entryOf(key, 'new');
    if (kind === 'deleted') entries.delete(key);
    else entries.set(key, entry);
    for (const listener of listeners) listener([{ kind, key, entry } as never]);
  };
  let projected = 0;
  const clock = Object.assign(new ManualClock(), { monotonic: () => projected });
  const caches = pinnedCaches({ of: async () => cache, loaded: () => cache });
  const views = new LiveViews(caches, clock, { turn: new SystemTurn() });
  const open = () => views.of({ type: 'pods', project: (pod) => ++projected && pod['spec'] });
  const opening = [open(), open()];
  for (let i = 0; i < 3; i++) await nextTurn();
  t.true(projected > 100 && projected < 600, `${projected}`);
  opening.push(open());
  await nextTurn();
  for (const key of ['0', '2998']) change('modified', key);
  for (const key of ['1', '2999']) change('deleted', key);
  change('added', '3000');
  const expected = Object.fromEntries([...entries].map(([key, { object }]) => [key, object.spec]));
  for (const view of await Promise.all(opening)) t.deepEqual(Object.fromEntries(view.all()), expected);
});

test("a read of the store outlasts a stall of the process, but not the store's silence", async (t) => {
  const clock = new ManualClock();
  const replies: (() => void)[] = [];
  const store = { newest: () => new Promise<never>((resolve) => replies.push(() => resolve(new Map() as never))) };
  const reader = new NewestReader(store, clock, new SystemTurn());
  const stalled = t.notThrowsAsync(reader.of('pods'));
  await nextTurn();
  clock.step(); // After a stall of any length, the pending timer runs before the socket is read.
  replies[0]!();
  await stalled;
  const silent = t.throwsAsync(reader.of('pods'), { message: 'the store is not responding' });
  await nextTurn();
  await clock.advance(freshness.storeTimeoutMs);
  await silent;
});

test('controllers that wait for the same large view scan it in different turns', async (t) => {
  let scans = 0;
  const gate = new ScanGate({ monotonic: () => scans * 100 }, new SystemTurn());
  const shared = { of: async () => ({ size: 30_000, fresh: async () => {} }) } as never;
  for (let i = 0; i < 5; i++)
    void new FreshViews(shared, () => true, gate).of({ type: 'pods', project: String }).then(() => scans++);
  const seen = new Set<number>();
  for (let i = 0; i < 10; i++) seen.add(await nextTurn().then(() => scans));
  t.deepEqual([...seen].filter(Boolean), [2, 4, 5]);
});
