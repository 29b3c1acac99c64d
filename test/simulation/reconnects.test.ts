import test from 'ava';
import { sized } from '../harness/test-size.js';
import { declareSimulationTests } from './simulation-suite.js';

declareSimulationTests(test, {
  kind: 'reconnects',
  first: 1,
  count: sized({ short: 2, long: 50 }),
  promise: 'let every agent back in to a slow host, and send no unchanged pod again',
});
