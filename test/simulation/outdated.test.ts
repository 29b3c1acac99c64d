import test from 'ava';
import { sized } from '../harness/test-size.js';
import { declareSimulationTests } from './simulation-suite.js';

declareSimulationTests(test, {
  kind: 'outdated',
  first: 1,
  count: sized({ short: 4, long: 100 }),
  promise: 'keep the pods of an outdated node, and give it new ones only after its upgrade',
});
