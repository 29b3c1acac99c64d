import test from 'ava';
import { rolloutStatusOf } from '../../../../../cli/commands/k/rollout-wording.js';
import type { KubeObject, ObjectMeta } from '../../../../../schemas/meta/object.js';

const deployment = (status: object, replicas = 3): KubeObject => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web', generation: 2 } as ObjectMeta,
  spec: { replicas },
  status: { observedGeneration: 2, ...status },
});

test('rollout status uses the kubectl messages, one reason at a time', (t) => {
  const message = (status: object) => rolloutStatusOf(deployment(status)).message;
  t.is(message({ observedGeneration: 1 }), 'Waiting for deployment spec update to be observed...');
  t.is(
    message({ updatedReplicas: 1, replicas: 3 }),
    'Waiting for deployment "web" rollout to finish: 1 out of 3 new replicas have been updated...',
  );
  t.is(
    message({ updatedReplicas: 3, replicas: 4 }),
    'Waiting for deployment "web" rollout to finish: 1 old replicas are pending termination...',
  );
  t.is(
    message({ updatedReplicas: 3, replicas: 3, availableReplicas: 2 }),
    'Waiting for deployment "web" rollout to finish: 2 of 3 updated replicas are available...',
  );
  t.deepEqual(rolloutStatusOf(deployment({ updatedReplicas: 3, replicas: 3, availableReplicas: 3 })), {
    done: true,
    message: 'deployment "web" successfully rolled out',
  });
});

test('a rollout past its progress deadline has failed', (t) => {
  const conditions = [{ type: 'Progressing', reason: 'ProgressDeadlineExceeded' }];
  t.throws(() => rolloutStatusOf(deployment({ conditions })), {
    message: 'error: deployment "web" exceeded its progress deadline',
  });
});

const aSet = (kind: string, status: object, spec: object = {}): KubeObject => ({
  apiVersion: 'apps/v1',
  kind,
  metadata: { name: 'db', generation: 2 } as ObjectMeta,
  spec: { replicas: 3, ...spec },
  status: { observedGeneration: 2, ...status },
});

const table: readonly [string, object, string, object?][] = [
  ['DaemonSet', { observedGeneration: 1 }, 'Waiting for daemon set spec update to be observed...'],
  [
    'DaemonSet',
    { desiredNumberScheduled: 3, updatedNumberScheduled: 1 },
    'Waiting for daemon set "db" rollout to finish: 1 out of 3 new pods have been updated...',
  ],
  [
    'DaemonSet',
    { desiredNumberScheduled: 3, updatedNumberScheduled: 3, numberAvailable: 2 },
    'Waiting for daemon set "db" rollout to finish: 2 of 3 updated pods are available...',
  ],
  ['DaemonSet', { desiredNumberScheduled: 0 }, 'daemon set "db" successfully rolled out'],
  ['StatefulSet', { observedGeneration: 1 }, 'Waiting for statefulset spec update to be observed...'],
  ['StatefulSet', { readyReplicas: 1 }, 'Waiting for 2 pods to be ready...'],
  [
    'StatefulSet',
    { readyReplicas: 3, updatedReplicas: 1 },
    'Waiting for partitioned roll out to finish: 1 out of 2 new pods have been updated...',
    { updateStrategy: { rollingUpdate: { partition: 1 } } },
  ],
  [
    'StatefulSet',
    { readyReplicas: 3, updatedReplicas: 3, availableReplicas: 1 },
    'Waiting for 2 pods to be available...',
  ],
  [
    'StatefulSet',
    { readyReplicas: 3, updatedReplicas: 3, availableReplicas: 3 },
    'partitioned roll out complete: 3 new pods have been updated...',
  ],
];

for (const [kind, status, message, spec] of table)
  test(`rollout of a ${kind}: ${message}`, (t) => t.is(rolloutStatusOf(aSet(kind, status, spec)).message, message));

test('rollout status is not available for the OnDelete strategy', (t) => {
  t.throws(() => rolloutStatusOf(aSet('StatefulSet', {}, { updateStrategy: { type: 'OnDelete' } })), {
    message: 'error: rollout status is only available for RollingUpdate strategy type',
  });
});
