import test from 'ava';
import { sized } from '../harness/test-size.js';
import { declareSimulationTests } from './simulation-suite.js';

declareSimulationTests(test, {
  kind: 'copies',
  first: 1,
  count: sized({ short: 2, long: 50 }),
  promise: 'skip offline sites, leave their pods alone, keep what they need, and let them catch up',
  expected: ['link cut before a rollout', 'link cut in a rollout', 'control plane crash'],
  timesMin: 1,
});
