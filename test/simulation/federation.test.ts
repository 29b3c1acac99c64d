import test from 'ava';
import { sized } from '../harness/test-size.js';
import { scriptedCases } from './federation/run-federation-simulation.js';
import { declareSimulationTests } from './simulation-suite.js';

declareSimulationTests(test, {
  kind: 'federation',
  first: 1,
  count: sized({ short: scriptedCases.length + 2, long: 200 }),
  promise: 'delete nothing without a tombstone, sell no capacity twice, and run nothing twice without a fence',
  expected: [
    ...scriptedCases.map(([rule]) => rule),
    'link cut',
    'agent crash',
    'hub crash',
    'hub restored',
    'member overruled',
  ],
  timesMin: 1,
});
