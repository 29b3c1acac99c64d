import test from 'ava';
import { statefulSetWorkload } from '../../../../../../actors/controllers/workloads/stateful-set/stateful-set-workload.js';
import { WorkloadController } from '../../../../../../actors/controllers/workloads/workload-controller.js';
import { Stage } from '../../../../../harness/stage/controller-fakes.js';

const aSet = (spec: object = {}) => ({
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'db', namespace: 'default', generation: 1 },
  spec: {
    replicas: 2,
    selector: { matchLabels: { app: 'db' } },
    template: { metadata: { labels: { app: 'db' } }, spec: { containers: [{ name: 'c', image: 'x' }] } },
    volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: { accessModes: ['ReadWriteOnce'] } }],
    ...spec,
  },
});

async function start() {
  const stage = new Stage();
  const controller = new WorkloadController(statefulSetWorkload);
  await stage.start(controller);
  const run = () => stage.run(controller);
  /** Runs the controller and makes every pod ready, until nothing changes. */
  const settle = async () => {
    for (let before = -1; before !== stage.store.revision;) {
      before = stage.store.revision;
      await run();
      for (const pod of stage.list('pods')) if (!pod.status?.phase) makeReady(stage, pod);
    }
  };
  return { stage, run, settle };
}

function makeReady(stage: Stage, pod: any): void {
  const conditions = [{ type: 'Ready', status: 'True', lastTransitionTime: '2026-01-01T00:00:00Z' }];
  stage.store.put('pods', { ...pod, spec: { ...pod.spec, nodeName: 'n1' }, status: { phase: 'Running', conditions } });
}

const namesOf = (objects: readonly any[]) =>
  objects.map(({ metadata }) => metadata.name as string).toSorted((a, b) => (a < b ? -1 : 1));

test('pods are created in order, each after its PVC, with the event messages of Kubernetes', async (t) => {
  const { stage, settle } = await start();
  stage.store.put('statefulsets.apps', aSet());
  await settle();
  t.deepEqual(
    stage.client.calls.filter((call) => call.startsWith('create')).map((call) => call.split('/').at(-1)),
    [namesOf(stage.list('controllerrevisions.apps'))[0], 'data-db-0', 'db-0', 'data-db-1', 'db-1'],
  );
  t.deepEqual(stage.messages.slice(0, 2), [
    'SuccessfulCreate: Create Claim data-db-0 Pod db-0 in StatefulSet db success',
    'SuccessfulCreate: Create Pod db-0 in StatefulSet db successful',
  ]);
  t.like(stage.get('statefulsets.apps', 'default', 'db').status, {
    replicas: 2,
    readyReplicas: 2,
    availableReplicas: 2,
  });
});

test('a recreated StatefulSet adopts pods, PVCs and revisions, and restarts nothing', async (t) => {
  const { stage, settle } = await start();
  stage.store.put('statefulsets.apps', aSet());
  await settle();
  stage.store.remove('statefulsets.apps', 'default/db');
  for (const type of ['pods', 'controllerrevisions.apps'])
    for (const object of stage.list(type))
      stage.store.put(type, { ...object, metadata: { ...object.metadata, ownerReferences: [] } });
  const before = ['pods', 'persistentvolumeclaims', 'controllerrevisions.apps'].map((type) =>
    namesOf(stage.list(type)),
  );
  stage.client.calls.length = 0;
  const made = aSet({ replicas: 2 });
  stage.store.put('statefulsets.apps', { ...made, metadata: { ...made.metadata, uid: 'second' } });
  await settle();
  t.deepEqual(
    ['pods', 'persistentvolumeclaims', 'controllerrevisions.apps'].map((type) => namesOf(stage.list(type))),
    before,
  );
  t.false(stage.client.calls.some((call) => /^(create|delete)/.test(call)));
  for (const { metadata } of stage.list('pods')) t.is(metadata.ownerReferences[0].uid, 'second');
});

test('a pod whose name has no ordinal is not adopted, even if its labels match', async (t) => {
  const { stage, settle } = await start();
  const stranger = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'db-x', namespace: 'default', labels: { app: 'db' } },
  };
  stage.store.put('pods', { ...stranger, spec: { containers: [] }, status: { phase: 'Running' } });
  stage.store.put('statefulsets.apps', aSet());
  await settle();
  t.deepEqual(namesOf(stage.list('pods')), ['db-0', 'db-1', 'db-x']);
  t.is(stage.get('pods', 'default', 'db-x').metadata.ownerReferences, undefined);
});

test('a PVC that cannot be created emits a FailedCreate event for its pod', async (t) => {
  const { stage, run } = await start();
  stage.client.refuse = (_, type) => {
    if (type === 'persistentvolumeclaims') throw new Error('no room');
  };
  stage.store.put('statefulsets.apps', aSet());
  await run();
  t.deepEqual([...new Set(stage.messages)], ['FailedCreate: Create Pod db-0 in StatefulSet db failed error: no room']);
});

test('an unrelated pod with a conflicting name emits FailedCreate and is not adopted', async (t) => {
  const { stage, settle } = await start();
  stage.store.put('pods', { metadata: { name: 'db-0', namespace: 'default' }, spec: { containers: [] } });
  stage.store.put('statefulsets.apps', aSet());
  await settle();
  const taken = 'FailedCreate: Create Pod db-0 in StatefulSet db failed error: pods "db-0" already exists';
  t.true(stage.messages.includes(taken));
  t.is(stage.get('pods', 'default', 'db-0').metadata.ownerReferences, undefined);
});
