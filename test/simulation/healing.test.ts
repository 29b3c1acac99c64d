import test from 'ava';
import { sized } from '../harness/test-size.js';
import { declareSimulationTests } from './simulation-suite.js';

declareSimulationTests(test, {
  kind: 'healing',
  first: 1,
  count: sized({ short: 13, long: 500 }),
  promise: 'keeps a shop open, and never runs a pod twice that must not',
  expected: ['death', 'agent restart', 'power cut', 'rollout', 'restore', 'rollback', 'firewall', 'healing off'],
});
