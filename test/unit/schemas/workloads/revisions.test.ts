import test from 'ava';
import { suggestRollback } from '../../../../health/revision-health.js';
import { revisionsOf } from '../../../../schemas/workloads/revisions.js';
import type { KubeObject, ReplicaSet } from '../../../../schemas/meta/object.js';

const deployment = { kind: 'Deployment', metadata: { name: 'web', uid: 'web' } } as KubeObject;

function aReplicaSet(revision: number, readyReplicas: number, uid = 'web'): ReplicaSet {
  const metadata = {
    annotations: { 'deployment.kubernetes.io/revision': `${revision}` },
    ownerReferences: [{ uid, controller: true }],
  };
  const template = { metadata: { labels: { app: 'web', 'pod-template-hash': 'x' } } };
  return { metadata, spec: { template }, status: { readyReplicas } } as unknown as ReplicaSet;
}

test("revisions sort as numbers, lose their hash label, and exclude other owners' ReplicaSets", (t) => {
  const revisions = revisionsOf(deployment, [aReplicaSet(9, 0), aReplicaSet(10, 0), aReplicaSet(11, 0, 'other')]);
  t.deepEqual(
    revisions.map(({ number }) => number),
    [10, 9],
  );
  t.deepEqual(revisions[0]!.template.metadata?.labels, { app: 'web' });
});

test('after two failed rollouts, the suggested revision is the one that still serves', (t) => {
  const suggest = (...ready: number[]) =>
    suggestRollback(
      revisionsOf(
        deployment,
        ready.map((count, at) => aReplicaSet(at + 1, count)),
      ),
    )?.number;
  t.deepEqual([suggest(3, 0, 0), suggest(0, 0, 3), suggest(3)], [1, 2, undefined]);
});
