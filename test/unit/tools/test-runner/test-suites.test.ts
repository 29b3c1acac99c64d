import test from 'ava';
import { scheduleTests } from '../../../../tools/test-runner/test-suites.js';

const REAL = ['test/contract/nats-bus.test.ts', 'test/released/after-controllers.test.ts'];
const SIMULATED = ['test/simulation/full.test.ts', 'test/sweeps/hosts.test.ts'];

test('simulations run in the background of other tests, and the longest files start first', (t) => {
  t.deepEqual(scheduleTests([...REAL, ...SIMULATED]), {
    foreground: REAL.toReversed(),
    background: SIMULATED.toReversed(),
  });
});

test('simulations alone run in the foreground', (t) => {
  t.deepEqual(scheduleTests(SIMULATED), { foreground: SIMULATED.toReversed(), background: [] });
});
