import test from 'ava';
import { sized } from '../harness/test-size.js';
import { declareSimulationTests } from './simulation-suite.js';

const faults = ['move', 'move ended by another', 'command killed', 'command stalled', 'server restart', 'server cut'];

declareSimulationTests(test, {
  kind: 'stores',
  first: 1,
  count: sized({ short: 4, long: 300 }),
  promise: 'move types between two servers without losing an acknowledged write or skipping an event',
  expected: faults.map((fault) => `${fault} × idle`),
  timesMin: sized({ short: 1, long: 40 }),
});
