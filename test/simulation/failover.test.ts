import test from 'ava';
import { declareSimulationTests } from './simulation-suite.js';

declareSimulationTests(test, {
  kind: 'keepers',
  first: 1,
  count: 150,
  promise: 'lose no acknowledged write, show nobody less than was acknowledged, and go on by themselves',
  expected: [
    'Redis and keeper frozen',
    'Redis frozen',
    'Redis killed',
    'keeper frozen',
    'keeper killed',
    'machine cut off',
    'machine deaf',
    'machine dies',
    'machine frozen',
    'machine frozen at a vote',
    'machine not heard',
    'machine paused',
    'disk set back',
    'Redis files set aside',
    'recovery by one command',
    'two nodes resume by themselves',
  ],
  timesMin: 20,
});
