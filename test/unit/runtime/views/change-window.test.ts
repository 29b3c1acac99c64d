import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import test from 'ava';
import { ChangeWindow, type WindowedChange } from '../../../../runtime/views/change-window.js';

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
