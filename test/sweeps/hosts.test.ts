import test from 'ava';
import { sized } from '../harness/test-size.js';
import { hostFaultsExpected, hostFaultTimesMin, hostPromise } from '../simulation/hosts/host-coverage.js';
import { declareSimulationTests } from '../simulation/simulation-suite.js';

declareSimulationTests(test, {
  kind: 'hosts',
  first: 1,
  count: sized({ short: 75, long: 700 }),
  promise: hostPromise,
  expected: hostFaultsExpected,
  timesMin: sized({ short: 1, long: hostFaultTimesMin }),
});
