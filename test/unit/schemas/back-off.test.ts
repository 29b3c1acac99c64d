import test from 'ava';
import { BackOff, backOffMs, withJitter } from '../../../schemas/back-off.js';

test('delays double up to the maximum, and start over after a reset', (t) => {
  const backOff = new BackOff(100, 500);
  t.deepEqual(
    Array.from({ length: 5 }, () => backOff.next()),
    [100, 200, 400, 500, 500],
  );
  backOff.reset();
  t.deepEqual([backOff.delayMs, backOff.next(), backOff.delayMs], [100, 100, 200]);
});

test('the maximum holds after more retries than a double can represent as a power of two', (t) => {
  t.is(backOffMs(5_000, 100, 500), 500);
});

test('jitter shortens a delay by at most half', (t) => {
  t.deepEqual(
    [0, 0.5].map((value) => withJitter(1_000, { next: () => value })),
    [500, 750],
  );
});
