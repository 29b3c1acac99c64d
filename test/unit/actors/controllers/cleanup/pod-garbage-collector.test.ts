import test from 'ava';
import { PodGarbageCollector } from '../../../../../actors/controllers/cleanup/pod-garbage-collector.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';
import { BadRequestError } from '../../../../../schemas/errors.js';

const FINALIZER = 'batch.kubernetes.io/job-tracking';

const aPod = (name: string, { node = 'n1', status = {}, ...metadata }: Record<string, any> = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'default', ...metadata },
  spec: { nodeName: node },
  status: { phase: 'Running', ...status },
});
const aNode = (name: string, ready: string, taint = 'node.kubernetes.io/out-of-service') => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name },
  spec: { taints: [{ key: taint, value: 'nodeshutdown', effect: 'NoExecute' }] },
  status: { conditions: [{ type: 'Ready', status: ready }] },
});
const ending = { deletionTimestamp: '2026-01-01T00:00:00Z' };
const names = (stage: Stage) => stage.list('pods').map(({ metadata }) => metadata.name);

async function collectorOn(stage: Stage, finishedMax?: number) {
  const collector = new PodGarbageCollector(finishedMax);
  await stage.start(collector);
  await stage.run(collector);
  return collector;
}

test('pods of a deleted node are marked Failed and deleted once the node is confirmed missing', async (t) => {
  const stage = new Stage();
  stage.store.put('pods', aPod('lost'));
  const collector = await collectorOn(stage);
  t.deepEqual(names(stage), ['lost']);
  const failed: any[] = [];
  stage.store.listen('pods', (_, __, after) => failed.push(after?.['status']));
  stage.clock.jump(40_000);
  stage.queue.add('sweep');
  await stage.run(collector);
  t.deepEqual(stage.list('pods'), []);
  t.like(failed[0], { phase: 'Failed' });
  t.like(failed[0].conditions.at(-1), {
    type: 'DisruptionTarget',
    reason: 'DeletionByPodGC',
    message: 'PodGC: node no longer exists',
  });
});

test('a terminating unscheduled pod is marked Failed at once, so that a Job can count it', async (t) => {
  const stage = new Stage();
  stage.store.put('pods', aPod('free', { node: '', ...ending }));
  const collector = await collectorOn(stage);
  t.deepEqual(names(stage), []);
  stage.store.put('pods', aPod('counted', { node: '', finalizers: [FINALIZER], ...ending }));
  await stage.run(collector);
  t.like(stage.list('pods'), [{ status: { phase: 'Failed' } }]);
  t.is(stage.queue.size, 0, 'the pod is left to the owner of the finalizer');
});

test('only terminating pods on a not-ready, out-of-service node are force-deleted', async (t) => {
  const stage = new Stage();
  stage.store.put('nodes', aNode('n1', 'Unknown', 'example.test/other'));
  stage.store.put('nodes', aNode('n2', 'True'));
  for (const node of ['n1', 'n2']) {
    stage.store.put('pods', aPod(`${node}-ends`, { node, ...ending }));
    stage.store.put('pods', aPod(`${node}-runs`, { node }));
  }
  const collector = await collectorOn(stage);
  t.is(names(stage).length, 4);
  stage.store.put('nodes', aNode('n1', 'Unknown'));
  await stage.run(collector);
  t.deepEqual(names(stage), ['n1-runs', 'n2-ends', 'n2-runs']);
  stage.store.put('pods', aPod('n1-runs', ending));
  await stage.run(collector);
  t.deepEqual(names(stage), ['n2-ends', 'n2-runs']);
});

test('above the limit of terminated pods, evicted pods are deleted first, then the oldest', async (t) => {
  const stage = new Stage();
  stage.store.put('nodes', aNode('n1', 'True'));
  const finished = (name: string, hour: number, reason?: string) =>
    stage.store.put(
      'pods',
      aPod(name, { creationTimestamp: `2026-01-01T0${hour}:00:00Z`, status: { phase: 'Failed', reason } }),
    );
  finished('old', 1);
  finished('older', 0);
  finished('new', 2);
  finished('evicted', 3, 'Evicted');
  await collectorOn(stage, 2);
  t.deepEqual(names(stage), ['old', 'new']);
});

test('a pod whose deletion is refused does not keep the pods of another deleted node', async (t) => {
  const stage = new Stage();
  stage.store.put('pods', aPod('protected'));
  stage.store.put('pods', aPod('lost', { node: 'n2' }));
  const remove = stage.client.delete.bind(stage.client);
  stage.client.delete = (...call) =>
    call[1] === 'default/protected' ? Promise.reject(new BadRequestError('denied')) : remove(...call);
  const collector = await collectorOn(stage);
  stage.clock.jump(40_000);
  stage.queue.add('sweep');
  await stage.run(collector);
  t.deepEqual([names(stage), stage.errors], [['protected'], []]);
});
