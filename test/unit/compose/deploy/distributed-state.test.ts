import test from 'ava';
import { distributedState } from '../../../../compose/deploy/distributed-state.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';

function stateOf(changes: object, reason = 'Propagated') {
  const conditions = [{ type: 'Propagated', reason, message: 'offline: b' }];
  const status = {
    observedGeneration: 2,
    replicas: 2,
    updatedReplicas: 2,
    availableReplicas: 2,
    conditions,
    ...changes,
  };
  return distributedState(
    { kind: 'Deployment', metadata: { generation: 2 }, spec: { replicas: 2 }, status } as unknown as KubeObject,
    false,
  );
}

test('a service is not ready while a location lacks the current version, or has old pods', (t) => {
  for (const changes of [{ observedGeneration: 1 }, { updatedReplicas: 1 }, { availableReplicas: 1 }, { replicas: 3 }])
    t.is(stateOf(changes).phase, 'starting');
});

test('an offline location is named, and not waited for', (t) => {
  t.like(stateOf({}, 'ClustersUnreachable'), { phase: 'ready', detail: 'running (offline: b)' });
});

test('a halted rollout is a failure only of the version that it concerns', (t) => {
  t.is(stateOf({}, 'RolloutHalted').phase, 'failed');
  t.is(stateOf({ observedGeneration: 1 }, 'RolloutHalted').phase, 'starting');
});
