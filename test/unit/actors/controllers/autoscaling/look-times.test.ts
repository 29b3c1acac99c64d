import test from 'ava';
import { untilShared } from '../../../../../actors/controllers/autoscaling/look-times.js';

test('looks that end within the same second come again together, and keep their interval from then on', (t) => {
  const next = (nowMs: number) => nowMs + untilShared(15_000, nowMs);
  t.deepEqual([6_600, 7_000, 7_499].map(next), [22_000, 22_000, 22_000]);
  t.is(next(22_040), 37_000);
});
