import test from 'ava';
import { alignToSecond } from '../../../../../actors/controllers/autoscaling/sync-schedule.js';

test('syncs that finish within the same second are rescheduled together and keep their interval', (t) => {
  const next = (nowMs: number) => nowMs + alignToSecond(15_000, nowMs);
  t.deepEqual([6_600, 7_000, 7_499].map(next), [22_000, 22_000, 22_000]);
  t.is(next(22_040), 37_000);
});
