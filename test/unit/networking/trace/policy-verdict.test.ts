/**
 * Compares the policy verdicts of a trace with an independent model of the Kubernetes documentation. A failure reports
 * its seed.
 */
import test from 'ava';
import { isAllowed, evaluatePolicies } from '../../../../networking/trace/policy-verdict.js';
import { seededPick } from '../../../harness/fixtures/any-fields.js';
import { aPolicyCluster, anAttempt } from '../../../reference/model/policy-cluster.js';
import { mayConnect } from '../../../reference/model/policy-model.js';

test('trace verdicts match the NetworkPolicy model in 1,000 generated clusters', (t) => {
  const [wrong, answers] = [new Array<string>(), new Set<boolean>()];
  for (let seed = 1; seed <= 1_000; seed++) {
    const below = seededPick(seed);
    const cluster = aPolicyCluster(below);
    const sideAt = (address: string) => ({ address, pod: cluster.pods.find((pod) => pod.address === address) });
    for (const { from, to, target } of Array.from({ length: 10 }, () => anAttempt(below, cluster))) {
      if (from.address === to.address) continue;
      const connection = { from: sideAt(from.address), to: sideAt(to.address), ...target };
      const passes = (['out', 'in'] as const).every((way) => isAllowed(evaluatePolicies(cluster, way, connection)));
      answers.add(passes);
      if (passes !== mayConnect(cluster, from, to, target)) wrong.push(`seed ${seed}: ${JSON.stringify(connection)}`);
    }
  }
  t.deepEqual(wrong.slice(0, 3), []);
  t.is(answers.size, 2);
});
