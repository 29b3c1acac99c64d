/** Compares node rules with an independent model of the Kubernetes documentation. A failure prints its seed. */
import test from 'ava';
import { aPolicyCluster, anAttempt } from '../../../reference/model/policy-cluster.js';
import { mayConnect } from '../../../reference/model/policy-model.js';
import { rulesOfCluster } from '../../../reference/model/policy-rules.js';
import { seededPick } from '../../../harness/fixtures/any-fields.js';

const CLUSTERS = 5_000;
const ATTEMPTS = 30;

test('150,000 connections in 5,000 clusters are allowed or denied as the documentation specifies', (t) => {
  const wrong: string[] = [];
  let passed = 0;
  for (let seed = 1; seed <= CLUSTERS; seed++) {
    const below = seededPick(seed);
    const cluster = aPolicyCluster(below);
    const passes = rulesOfCluster(cluster);
    for (let i = 0; i < ATTEMPTS; i++) {
      const attempt = anAttempt(below, cluster);
      const may = mayConnect(cluster, attempt.from, attempt.to, attempt.target);
      if (may) passed++;
      if (passes(attempt) !== may)
        wrong.push(`seed ${seed}: ${JSON.stringify(attempt)} should ${may ? '' : 'not '}pass`);
    }
  }
  t.deepEqual(wrong.slice(0, 3), []);
  const share = passed / (CLUSTERS * ATTEMPTS);
  t.true(share > 0.2 && share < 0.8, `${share}: both answers must be common`);
});
