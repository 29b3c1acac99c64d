import test from 'ava';
import { sized } from '../harness/test-size.js';
import { declareSimulationTests } from './simulation-suite.js';

declareSimulationTests(test, {
  kind: 'agents',
  first: 1,
  count: sized({ short: 6, long: 150 }),
  promise: 'that are killed as actors restart no container, and finish their rollouts',
  expected: ['agent killed', 'agent killed in a call', 'kill during a restart', 'control plane crash'],
});
