import test from 'ava';
import { longestFirst } from '../../../../tools/test-runner/test-suites.js';

test('the longest files start first, and the others keep their order', (t) => {
  const usual = ['test/contract/nats-bus.test.ts', 'test/simulation/full.test.ts'];
  const longest = ['test/released/after-controllers.test.ts', 'test/sweeps/hosts.test.ts'];
  t.deepEqual(longestFirst([...usual, ...longest]), [...longest, ...usual]);
});
