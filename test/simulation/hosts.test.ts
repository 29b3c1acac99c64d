/** A short sample. test/sweeps has enough seeds to inject every fault. */
import test from 'ava';
import { hostPromise } from './hosts/host-coverage.js';
import { declareSimulationTests } from './simulation-suite.js';

declareSimulationTests(test, { kind: 'hosts', first: 1, count: 10, promise: hostPromise });
