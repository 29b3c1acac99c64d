import test from 'ava';
import { longestFirst, onlyComputes } from '../../../../tools/test-runner/test-suites.js';

test('the longest files start first, and the others keep their order', (t) => {
  const usual = ['test/contract/nats-bus.test.ts', 'test/simulation/full.test.ts'];
  const longest = ['test/released/after-controllers.test.ts', 'test/sweeps/hosts.test.ts'];
  t.deepEqual(longestFirst([...usual, ...longest]), [...longest, ...usual]);
});

test('simulations and models only compute, and tests of real processes do not', (t) => {
  const computing = ['test/simulation/full.test.ts', 'test/unit/gateway/access/rbac/rbac-model.test.ts'];
  const others = ['test/contract/cri-runtime.test.ts', 'test/released/after-controllers.test.ts'];
  t.deepEqual([...others, ...computing].filter(onlyComputes), computing);
});
