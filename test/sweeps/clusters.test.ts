import test from 'ava';
import { sized } from '../harness/test-size.js';
import { clusterFaultsExpected, clusterFaultTimesMin, clusterPromise } from '../simulation/cluster-coverage.js';
import { failureText } from '../simulation/simulation-kinds.js';
import { declareSimulationTests } from '../simulation/simulation-suite.js';
import { runClusterSimulation } from '../simulation/run-cluster-simulation.js';

declareSimulationTests(test, {
  kind: 'clusters',
  first: 1,
  count: sized({ short: 40, long: 300 }),
  promise: clusterPromise,
  expected: clusterFaultsExpected,
  timesMin: sized({ short: 1, long: clusterFaultTimesMin }),
});

test.serial('seeds that found bugs without a unit regression test still pass', async (t) => {
  for (const seed of [1271, 1275, 1379, 1481]) {
    const report = await runClusterSimulation(seed);
    if (report.failure) return t.fail(failureText('clusters', report, 25));
  }
  t.pass();
});
