import test from 'ava';
import { sized } from '../harness/test-size.js';
import { fullCommon, fullExpected, fullPromise, fullTimesMin } from './full/full-coverage.js';
import { livesOf } from './simulation-suite.js';

livesOf(test, {
  kind: 'full',
  first: 12,
  count: sized({ short: 3, long: 20 }),
  promise: fullPromise,
  expected: sized({ short: fullCommon, long: fullExpected }),
  timesMin: fullTimesMin,
});
