import test from 'ava';
import { daemonSetWorkload } from '../../../../../../actors/controllers/workloads/daemon-set/daemon-set-workload.js';
import { WorkloadController } from '../../../../../../actors/controllers/workloads/workload-controller.js';
import { Stage } from '../../../../../harness/stage/controller-fakes.js';
import { openControllers } from '../../open-controllers.js';

const aDaemonSet = (name = 'logs', nodeSelector?: object) => ({
  apiVersion: 'apps/v1',
  kind: 'DaemonSet',
  metadata: { name, namespace: 'default' },
  spec: {
    selector: { matchLabels: { app: name } },
    template: {
      metadata: { labels: { app: name } },
      spec: { containers: [{ name: 'c', image: 'x:1' }], ...(nodeSelector && { nodeSelector }) },
    },
  },
});

test('each node has exactly one pod as pods are deleted and nodes are added or removed', async (t) => {
  const { client, objects, until, addNode } = await openControllers(t);
  const living = () => objects('pods').filter(({ metadata }) => !metadata.deletionTimestamp);
  const nodes = () => living().map(({ spec }) => spec.nodeName ?? '');
  const isOn = (...names: string[]) => nodes().length === names.length && names.every((one) => nodes().includes(one));
  for (const name of ['n1', 'n2']) await addNode(name);
  await client.create('daemonsets.apps', aDaemonSet());
  await until(() => isOn('n1', 'n2'));

  const [pod] = living();
  t.like(pod.metadata, { generateName: 'logs-', labels: { app: 'logs', 'pod-template-generation': '1' } });
  await client.delete('pods', `default/${pod.metadata.name}`, { gracePeriodSeconds: 0 });
  await until(() => isOn('n1', 'n2') && !living().some(({ metadata }) => metadata.uid === pod.metadata.uid));

  await addNode('n3');
  await until(() => isOn('n1', 'n2', 'n3'));
  await client.delete('nodes', 'n1');
  await until(() => objects('daemonsets.apps')[0].status.desiredNumberScheduled === 2);
  t.is(objects('controllerrevisions.apps').length, 1);
});

const aNode = (name: string, labels: object, beats = 0) => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name, labels: { 'kubernetes.io/hostname': name, ...labels } },
  spec: {},
  status: {
    conditions: [{ type: 'Ready', status: beats % 2 ? 'False' : 'True', lastHeartbeatTime: String(beats) }],
    allocatable: { cpu: '4', memory: String(beats) },
  },
});

async function startStage() {
  const stage = new Stage();
  const controller = new WorkloadController(daemonSetWorkload);
  await stage.start(controller);
  return { stage, run: () => stage.run(controller) };
}

test('node status updates enqueue no DaemonSet, and a new label enqueues only those that select it', async (t) => {
  const { stage, run } = await startStage();
  for (let i = 0; i < 50; i++) stage.store.put('nodes', aNode(`n${i}`, {}));
  stage.store.put('daemonsets.apps', aDaemonSet());
  stage.store.put('daemonsets.apps', aDaemonSet('gpu', { gpu: 'yes' }));
  await run();
  t.is(stage.list('pods').length, 50);
  for (let beat = 1; beat <= 100; beat++)
    for (let i = 0; i < 50; i++) stage.store.put('nodes', aNode(`n${i}`, {}, beat));
  t.deepEqual([...stage.queue], []);
  stage.store.put('nodes', aNode('n7', { zone: 'a' }));
  t.deepEqual([...stage.queue], []);
  stage.store.put('nodes', aNode('n7', { gpu: 'yes' }));
  t.deepEqual([...stage.queue], ['default/gpu']);
});

test('the backoff for failed pods on a node is reset when its disk pressure ends', async (t) => {
  const { stage, run } = await startStage();
  const taints = [{ key: 'node.kubernetes.io/disk-pressure', effect: 'NoSchedule' }];
  stage.store.put('nodes', { ...aNode('n1', {}), spec: { taints } });
  stage.store.put('daemonsets.apps', aDaemonSet());
  await run();
  const phases = () => stage.list('pods').map(({ status }) => status?.phase ?? 'Pending');
  for (let refusals = 0; refusals < 2; refusals++) {
    stage.store.put('pods', { ...stage.list('pods')[0], status: { phase: 'Failed' } });
    await run();
  }
  t.deepEqual(phases(), ['Failed']);
  stage.store.put('nodes', aNode('n1', {}));
  await run();
  t.deepEqual(phases(), ['Pending']);
});

test('a duplicate ControllerRevision triggers no reconcile, and a deleted one is recreated', async (t) => {
  const { stage, run } = await startStage();
  stage.store.put('daemonsets.apps', aDaemonSet());
  await run();
  const [revision] = stage.list('controllerrevisions.apps');
  const { name } = revision.metadata;
  stage.store.put('controllerrevisions.apps', {
    ...revision,
    metadata: { ...revision.metadata, name: 'second', uid: 's' },
  });
  t.deepEqual([...stage.queue], []);
  stage.store.remove('controllerrevisions.apps', 'default/second');
  stage.store.remove('controllerrevisions.apps', `default/${name}`);
  await run();
  t.deepEqual(
    stage.list('controllerrevisions.apps').map(({ metadata }) => metadata.name),
    [name],
  );
});
