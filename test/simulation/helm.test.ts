import test from 'ava';
import { sized } from '../harness/test-size.js';
import { declareSimulationTests } from './simulation-suite.js';

declareSimulationTests(test, {
  kind: 'helm',
  first: 1,
  count: sized({ short: 6, long: 200 }),
  promise: 'end deployed, and never have two writing Helms',
  expected: ['Helm killed', 'Helm paused', 'control plane crash', 'late write', 'revert', 'rollback'],
  timesMin: 1,
});
