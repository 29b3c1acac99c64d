import test from 'ava';
import { sized } from '../harness/test-size.js';
import { declareSimulationTests } from './simulation-suite.js';

declareSimulationTests(test, {
  kind: 'devices',
  first: 1,
  count: sized({ short: 1, long: 100 }),
  promise: 'are never allocated or prepared twice',
  expected: ['allocation'],
  timesMin: 1,
});
