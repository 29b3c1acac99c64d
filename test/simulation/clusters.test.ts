/** A sample for `npm test`. test/sweeps has enough seeds to inject every fault. */
import test from 'ava';
import { clusterPromise } from './cluster-coverage.js';
import { declareSimulationTests } from './simulation-suite.js';

declareSimulationTests(test, { kind: 'clusters', first: 1, count: 10, promise: clusterPromise });
