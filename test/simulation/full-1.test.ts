import test from 'ava';
import { fullExpected, fullPromise, fullTimesMin } from './full/full-coverage.js';
import { livesOf } from './lives-suite.js';

livesOf(test, {
  kind: 'full',
  first: 12,
  count: 20,
  promise: fullPromise,
  expected: fullExpected,
  timesMin: fullTimesMin,
});
