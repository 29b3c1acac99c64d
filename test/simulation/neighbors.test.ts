import test from 'ava';
import { sized } from '../harness/test-size.js';
import { declareSimulationTests } from './simulation-suite.js';

declareSimulationTests(test, {
  kind: 'neighbors',
  first: 1,
  count: sized({ short: 12, long: 500 }),
  promise: 'sends traffic only to pods that answer, and withdraws none that does',
  expected: ['3 nodes', '20 nodes', 'cut', 'one-way cut', 'flapping', 'packet loss', 'lost engine in a site'],
});
