import test from 'ava';
import type { Clock } from '../../../../runtime/process/clock.js';
import { runDaily } from '../../../../runtime/process/run-daily.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const hourMs = 3_600_000;

test('daily work runs every day, and within hours after a long suspend or a backward clock change', (t) => {
  const timers = new ManualClock();
  let aheadMs = 0;
  const clock: Clock = {
    now: () => timers.now() + aheadMs,
    monotonic: () => timers.monotonic(),
    after: (ms, work) => timers.after(ms, work),
  };
  let count = 0;
  const end = runDaily(clock, () => count++);
  timers.jump(23 * hourMs);
  t.is(count, 0);
  timers.jump(49 * hourMs);
  t.is(count, 3);
  for (const changeMs of [60 * 24 * hourMs, -30 * 24 * hourMs]) {
    aheadMs += changeMs;
    const before = count;
    timers.jump(6 * hourMs);
    t.is(count, before + 1);
  }
  end();
  timers.jump(100 * hourMs);
  t.is(count, 5);
});
