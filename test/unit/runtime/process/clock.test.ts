import test from 'ava';
import { SystemClock } from '../../../../runtime/process/clock.js';

const DAY_MS = 86_400_000;

test('a wait longer than the setTimeout maximum lasts for its full duration', (t) => {
  const real = globalThis.setTimeout;
  const waits: { fn: () => void; ms: number }[] = [];
  const recorded = (fn: () => void, ms: number) => (waits.push({ fn, ms }), { unref: () => {} });
  globalThis.setTimeout = recorded as never;
  let isOver = false;
  try {
    new SystemClock().after(30 * DAY_MS, () => (isOver = true));
    waits[0]!.fn();
    t.false(isOver);
    waits[1]!.fn();
    t.true(isOver);
  } finally {
    globalThis.setTimeout = real;
  }
  t.is(waits[0]!.ms + waits[1]!.ms, 30 * DAY_MS);
});
