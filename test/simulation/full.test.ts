import test from 'ava';
import { sized } from '../harness/test-size.js';
import { fullCommon, fullExpected, fullPromise, fullTimesMin } from './full/full-coverage.js';
import { declareSimulationTests } from './simulation-suite.js';

declareSimulationTests(test, {
  kind: 'full',
  first: 12,
  count: sized({ short: 3, long: 20 }),
  promise: fullPromise,
  expected: sized({ short: fullCommon, long: fullExpected }),
  timesMin: fullTimesMin,
});
