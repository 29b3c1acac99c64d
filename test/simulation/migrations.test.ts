import test from 'ava';
import { sized } from '../harness/test-size.js';
import { declareSimulationTests } from './simulation-suite.js';

declareSimulationTests(test, {
  kind: 'migrations',
  first: 1,
  count: sized({ short: 6, long: 200 }),
  promise: 'finish an upgrade once, and keep access rules enforced for a rollback',
  expected: ['crash in a migration', 'annotation removed'],
});
