import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import test from 'ava';
import { ChangeWindow, type WindowedChange } from '../../../../runtime/views/change-window.js';
import { WindowBudget } from '../../../../runtime/views/window-budget.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const change = (revision: number): WindowedChange =>
  ({ kind: 'marker', storeGeneration: 0, revision, key: '' }) as WindowedChange;

test('the window retains the newest changes, and older ones must be read from the log', (t) => {
  const window = new ChangeWindow(2, 1_000_000);
  for (const revision of [1, 2, 3]) window.push(change(revision));
  t.deepEqual(
    window.since(1, 3)?.map(({ revision }) => revision),
    [2, 3],
  );
  t.is(window.since(0, 3), undefined);
});

test('a window of size zero retains nothing, but knows that nothing follows the newest revision', (t) => {
  const window = new ChangeWindow(0, 1_000_000);
  window.push(change(1));
  t.is(window.since(0, 1), undefined);
  t.deepEqual(window.since(1, 1), []);
});

test('an evicted change can be garbage collected', async (t) => {
  const window = new ChangeWindow(2, 1_000_000);
  const first = new WeakRef(change(1));
  window.push(first.deref()!);
  for (const revision of [2, 3]) window.push(change(revision));
  await setImmediate();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  t.is(first.deref(), undefined);
  t.is(window.since(1, 3)?.length, 2);
});

const MINUTE_MS = 60_000;
const aPut = (revision: number) =>
  ({ ...change(revision), kind: 'added', entry: { bytes: { length: 10_000 } } }) as WindowedChange;

test('changes expire after five minutes, also if no other follows', async (t) => {
  const clock = new ManualClock();
  const window = new ChangeWindow(100, 1_000_000, new WindowBudget(clock));
  window.push(aPut(1));
  await clock.advance(5 * MINUTE_MS);
  window.push(aPut(2));
  t.is(window.since(0, 2)?.length, 2);
  await clock.advance(MINUTE_MS);
  t.deepEqual([window.since(0, 2), window.since(1, 2)?.length], [undefined, 1]);
  await clock.advance(5 * MINUTE_MS);
  t.deepEqual([window.since(1, 2), window.bytes], [undefined, 0]);
});

test('a watch resumes across expired markers, but not across an expired change', async (t) => {
  const clock = new ManualClock();
  const window = new ChangeWindow(100, 1_000_000, new WindowBudget(clock));
  for (const one of [change(1), aPut(2), change(3), change(4), change(5)]) {
    window.push(one);
    await clock.advance(10 * MINUTE_MS);
  }
  window.push(aPut(6));
  const since = (from: number) => window.since(from, 6)?.map(({ revision }) => revision);
  t.deepEqual([0, 1, 2, 4, 5].map(since), [undefined, undefined, [5, 6], [5, 6], [6]]);
  window.shrinkTo(0);
  t.is(since(5), undefined);
});

test('busy types share one budget, and do not evict the changes of a quiet type', (t) => {
  const budget = new WindowBudget(new ManualClock(), 1_000_000);
  const [quiet, ...busy] = Array.from({ length: 11 }, () => new ChangeWindow(100, 1_000_000, budget));
  quiet!.push(aPut(1));
  for (let revision = 1; revision <= 200; revision++) for (const window of busy) window.push(aPut(revision));
  const total = busy.reduce((sum, { bytes }) => sum + bytes, quiet!.bytes);
  t.true(total > 900_000 && total <= 1_000_000, String(total));
  t.is(quiet!.since(0, 1)?.length, 1);
  for (const window of busy) window.clear();
  for (let revision = 2; revision <= 100; revision++) quiet!.push(aPut(revision));
  t.is(quiet!.since(0, 100)?.length, 100);
});
