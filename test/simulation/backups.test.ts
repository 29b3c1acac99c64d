import test from 'ava';
import { sized } from '../harness/test-size.js';
import { declareSimulationTests } from './simulation-suite.js';

declareSimulationTests(test, {
  kind: 'backups',
  first: 1,
  count: sized({ short: 6, long: 200 }),
  promise: 'never have two writable copies of a volume, or none, or a partly restored one (promise 5)',
  expected: ['agent crash', 'control plane crash', 'late request', 'target failure', 'move Complete', 'move Failed'],
});
