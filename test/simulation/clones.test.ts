import test from 'ava';
import { sized } from '../harness/test-size.js';
import { declareSimulationTests } from './simulation-suite.js';

declareSimulationTests(test, {
  kind: 'clones',
  first: 1,
  count: sized({ short: 6, long: 150 }),
  promise: "run a Node's pods on one machine, report its copy, and register a deleted Node again",
});
