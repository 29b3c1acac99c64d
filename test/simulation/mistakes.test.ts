import test from 'ava';
import { sized } from '../harness/test-size.js';
import { mistakes } from './mistakes/mistakes.js';
import { SETUPS } from './mistakes/run-mistake-simulation.js';
import { declareSimulationTests } from './simulation-suite.js';

declareSimulationTests(test, {
  kind: 'mistakes',
  first: 1,
  count: sized({ short: 3 * SETUPS.length, long: 500 }),
  promise: 'delete no data without a request, and let no workload vanish',
  expected: mistakes.map(([name]) => name),
  timesMin: 1,
});
