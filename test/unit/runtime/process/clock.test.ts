import test from 'ava';
import { type Clock, pollUntil, repeatUntilAborted, SystemClock } from '../../../../runtime/process/clock.js';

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

/** Its timers fire at once, and its wall clock jumps by a day at each. */
function aJumpingClock(): Clock {
  let monotonicMs = 0;
  return {
    now: () => monotonicMs * DAY_MS,
    monotonic: () => monotonicMs,
    after(ms, fn) {
      monotonicMs += ms;
      queueMicrotask(fn);
      return { cancel() {} };
    },
  };
}

test('polling ends with the first result, or with a last check at the monotonic deadline', async (t) => {
  const limits = { deadlineMs: 30, intervalMs: 10 };
  const pollFor = (readyMs: number, clock = aJumpingClock()) =>
    pollUntil(clock, limits, () => clock.monotonic() >= readyMs && `at ${clock.monotonic()}`);
  t.deepEqual([await pollFor(0), await pollFor(30), await pollFor(31)], ['at 0', 'at 30', undefined]);
});

test('periodic work follows each pause, and ends without an error at the abort', async (t) => {
  const clock = aJumpingClock();
  const stop = new AbortController();
  const timesMs: number[] = [];
  const work = async (): Promise<void> => {
    if (timesMs.push(clock.monotonic()) === 3) stop.abort();
  };
  await repeatUntilAborted(clock, () => 10 * (timesMs.length + 1), stop.signal, work);
  t.deepEqual(timesMs, [10, 30, 60]);
});
