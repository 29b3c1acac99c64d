import test from 'ava';
import { replicationControllerWorkload } from '../../../../../actors/controllers/workloads/replication-controller-workload.js';
import { WorkloadController } from '../../../../../actors/controllers/workloads/workload-controller.js';
import { ForbiddenError } from '../../../../../schemas/errors.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

const aController = (replicas: number) => ({
  apiVersion: 'v1',
  kind: 'ReplicationController',
  metadata: { name: 'web', namespace: 'default', generation: 1 },
  spec: {
    replicas,
    selector: { app: 'web' },
    template: { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'c', image: 'x' }] } },
  },
});

const aPod = (name: string, labels: Record<string, string>) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'default', labels },
  spec: { nodeName: 'n1', containers: [] },
  status: { phase: 'Running' },
});

const start = async () => {
  const stage = new Stage();
  const controller = new WorkloadController(replicationControllerWorkload);
  await stage.start(controller);
  const status = () => stage.get('replicationcontrollers', 'default', 'web').status;
  return { stage, status, run: () => stage.run(controller) };
};

test('pods are owned by a v1 ReplicationController, and events come from replication-controller', async (t) => {
  const { stage, status, run } = await start();
  stage.store.put('replicationcontrollers', aController(2));
  await run();
  const [pod] = stage.list('pods');
  t.like(pod.metadata.ownerReferences[0], { apiVersion: 'v1', kind: 'ReplicationController', controller: true });
  t.deepEqual(status(), { fullyLabeledReplicas: 2, observedGeneration: 1, replicas: 2 });
  t.like(stage.events[0], { reason: 'SuccessfulCreate', component: 'replication-controller' });
});

test('a pod whose labels match is adopted, and one whose labels no longer match is released and replaced', async (t) => {
  const { stage, run } = await start();
  stage.store.put('pods', aPod('orphan', { app: 'web' }));
  stage.store.put('pods', aPod('stranger', { app: 'db' }));
  stage.store.put('replicationcontrollers', aController(1));
  await run();
  t.is(stage.list('pods').length, 2);
  const orphan = stage.get('pods', 'default', 'orphan');
  t.is(orphan.metadata.ownerReferences[0].uid, 'uid-web');
  t.is(stage.get('pods', 'default', 'stranger').metadata.ownerReferences, undefined);
  stage.client.calls.length = 0;
  stage.store.put('pods', { ...orphan, metadata: { ...orphan.metadata, labels: { app: 'other' } } });
  await run();
  t.is(stage.client.calls[0], 'patch pods default/orphan');
});

test('a forbidden pod sets the ReplicaFailure condition until pods can be created', async (t) => {
  const { stage, status, run } = await start();
  const quota = new ForbiddenError({ group: '', resource: 'pods', name: 'web-x' }, 'exceeded quota: q');
  stage.client.refuse = (call) => {
    if (call === 'create') throw quota;
  };
  stage.store.put('replicationcontrollers', aController(1));
  await run();
  t.like(status().conditions[0], { type: 'ReplicaFailure', status: 'True', reason: 'FailedCreate' });
  stage.client.refuse = () => {};
  stage.queue.add('default/web');
  await run();
  t.is(status().conditions, undefined);
  t.is(status().replicas, 1);
});
