import test from 'ava';
import type { Pod } from '../../../../schemas/meta/object.js';
import { hasLocalData, isUnmanaged, staysOnNode } from '../../../../schemas/workloads/drain-rules.js';

const aPod = (metadata: object, volume: object = {}, phase = 'Running'): Pod =>
  ({ metadata, spec: { volumes: [volume] }, status: { phase } }) as Pod;
const ownedBy = (kind: string): object => ({ ownerReferences: [{ kind, controller: true }] });

test('mirror pods and the running pods of DaemonSets stay on a drained node', (t) => {
  t.true(staysOnNode(aPod({ annotations: { 'kubernetes.io/config.mirror': '' } })));
  t.true(staysOnNode(aPod(ownedBy('DaemonSet'))));
  t.false(staysOnNode(aPod(ownedBy('DaemonSet'), {}, 'Failed')));
  t.false(staysOnNode(aPod(ownedBy('ReplicaSet'))));
});

test('a drain loses pods without a controller, and emptyDir and ephemeral volumes, unless the pod has finished', (t) => {
  const losses = (pod: Pod): boolean[] => [isUnmanaged(pod), hasLocalData(pod)];
  t.deepEqual(losses(aPod({}, { persistentVolumeClaim: {} })), [true, false]);
  for (const volume of [{ emptyDir: {} }, { ephemeral: {} }]) {
    t.deepEqual(losses(aPod(ownedBy('Job'), volume)), [false, true]);
    t.deepEqual(losses(aPod({}, volume, 'Succeeded')), [false, false]);
  }
});
