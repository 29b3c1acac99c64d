import test from 'ava';
import { sized } from '../harness/test-size.js';
import { declareSimulationTests } from './simulation-suite.js';

declareSimulationTests(test, {
  kind: 'encryption',
  first: 1,
  count: sized({ short: 6, long: 200 }),
  promise: 'stores no Secret in plain text, and keeps each acknowledged one readable',
  expected: ['crash among writes', 'key adopted in use'],
});
