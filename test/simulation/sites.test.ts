import test from 'ava';
import { sized } from '../harness/test-size.js';
import { declareSimulationTests } from './simulation-suite.js';

declareSimulationTests(test, {
  kind: 'sites',
  first: 1,
  count: sized({ short: 8, long: 100 }),
  promise: 'obey their disconnection policy',
  expected: [
    'link cut',
    'offline reboot',
    'agent crash',
    'clock jump',
    'control plane crash',
    'silent pod replaced',
    'pod evicted',
    'link cut in a rollout',
  ],
  timesMin: 1,
});
