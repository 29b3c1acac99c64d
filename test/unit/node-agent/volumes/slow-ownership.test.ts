import test from 'ava';
import { reportIfSlow } from '../../../../node-agent/volumes/slow-ownership.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('an ownership change is reported once if it takes 30 s, and not if it finishes sooner', async (t) => {
  const clock = new ManualClock();
  let told = 0;
  const { promise, resolve } = Promise.withResolvers<void>();
  const changed = reportIfSlow(promise, clock, () => told++);
  await clock.advance(29_000);
  t.is(told, 0);
  await clock.advance(100_000);
  t.is(told, 1);
  resolve();
  await changed;
  await reportIfSlow(Promise.resolve(), clock, () => told++);
  await clock.advance(100_000);
  t.is(told, 1);
});
