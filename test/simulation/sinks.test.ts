import test from 'ava';
import { sized } from '../harness/test-size.js';
import { declareSimulationTests } from './simulation-suite.js';

declareSimulationTests(test, {
  kind: 'sinks',
  first: 3,
  count: sized({ short: 3, long: 100 }),
  promise: 'deliver every line and Event, and report failures',
  expected: [
    'agent crash',
    'control plane crash',
    'link cut',
    'request throttled',
    'item throttled',
    'response lost',
    'request too large',
    'mapping conflict',
    'login page',
    'engine hangs',
  ],
  timesMin: 1,
});
