import test from 'ava';
import { sized } from '../harness/test-size.js';
import { declareSimulationTests } from './simulation-suite.js';

declareSimulationTests(test, {
  kind: 'stalls',
  first: 1,
  count: sized({ short: 6, long: 200 }),
  promise: 'set aside what stalls the control plane, and nothing else',
  expected: ['stall', 'paused machine', 'busy turn', 'many bad objects', 'control plane crash'],
  timesMin: 1,
});
