import test from 'ava';
import { sized } from '../harness/test-size.js';
import { declareSimulationTests } from './simulation-suite.js';

declareSimulationTests(test, {
  kind: 'aging',
  first: 1,
  count: sized({ short: 2, long: 25 }),
  promise: 'keep the store bounded for 400 days, and renew certificates and tokens in time',
  expected: ['control plane crash'],
});
