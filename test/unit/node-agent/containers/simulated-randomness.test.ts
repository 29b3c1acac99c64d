import test from 'ava';
import { SimulatedRandomness } from '../../../../node-agent/containers/simulated-randomness.js';
import { SystemRandom } from '../../../../runtime/process/random.js';

const drawing = (...values: number[]) => ({ draw: () => values.shift() ?? 0 });

test('a delay range is sampled randomly, and a fixed delay is not', (t) => {
  const chance = new SimulatedRandomness(
    { startDelayMs: { minMs: 100, maxMs: 300 }, stopDelayMs: 70, ...drawing(0, 0.5) },
    new SystemRandom(),
  );
  t.deepEqual([chance.startDelayMs(), chance.stopDelayMs(), chance.startDelayMs()], [100, 70, 200]);
});

test('starts fail at the configured rate', (t) => {
  const chance = new SimulatedRandomness({ failureRate: 0.25, ...drawing(0.1, 0.3, 0.24, 0.25) }, new SystemRandom());
  t.deepEqual([chance.fails(), chance.fails(), chance.fails(), chance.fails()], [true, false, true, false]);
});

test('no start fails without a configured failure rate', (t) => {
  t.false(new SimulatedRandomness({ draw: () => 0 }, new SystemRandom()).fails());
});
