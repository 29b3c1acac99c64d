import test from 'ava';
import { intervalOf, isNarrow, verdictOf } from '../../harness/ratio-interval.js';

test('the interval contains the true ratio 95% of the time, for any number of rounds', (t) => {
  let seed = 7;
  const random = () => (seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647;
  const noise = () => Array.from({ length: 12 }, random).reduce((sum, one) => sum + one, -6);
  for (const rounds of [2, 5, 30]) {
    const held = Array.from({ length: 2_000 }, () => {
      const { low, high } = intervalOf(Array.from({ length: rounds }, () => 1.1 * Math.exp(0.02 * noise())));
      return low <= 1.1 && 1.1 <= high;
    }).filter(Boolean).length;
    t.true(held > 1_860 && held < 1_940, `${rounds} rounds: ${held} of 2000`);
  }
});

test('a limit is broken only if the whole interval exceeds it, and a wide interval is inconclusive', (t) => {
  t.is(verdictOf({ ratio: 1.07, low: 1.06, high: 1.08 }, 1.05), 'broken');
  t.is(verdictOf({ ratio: 1.06, low: 1.04, high: 1.08 }, 1.05), 'held');
  t.is(verdictOf({ ratio: 1.5, low: 1.4, high: 1.6 }, 1.05), 'no result');
  t.false(isNarrow(intervalOf([1, 1.2, 0.9])));
});
