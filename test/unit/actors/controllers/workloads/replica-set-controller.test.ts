import test from 'ava';
import { ConflictError, ForbiddenError } from '../../../../../schemas/errors.js';
import { replicaSetWorkload } from '../../../../../actors/controllers/workloads/replica-set-workload.js';
import { WorkloadController } from '../../../../../actors/controllers/workloads/workload-controller.js';
import { FakeClient, Stage } from '../../../../harness/stage/controller-fakes.js';

const aReplicaSet = (replicas: number, spec = {}) => ({
  apiVersion: 'apps/v1',
  kind: 'ReplicaSet',
  metadata: { name: 'web', namespace: 'default', generation: 1 },
  spec: {
    replicas,
    selector: { matchLabels: { app: 'web' } },
    template: { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'c', image: 'x' }] } },
    ...spec,
  },
});

const aPod = (name: string, more: any = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'default', labels: { app: 'web' }, ...more.metadata },
  spec: { nodeName: 'n1', containers: [], ...more.spec },
  status: { phase: 'Running', ...more.status },
});

const ready = (at = '2026-01-01T00:00:00Z') => ({
  conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: at }],
});

const start = async () => {
  const stage = new Stage();
  const controller = new WorkloadController(replicaSetWorkload);
  await stage.start(controller);
  return { stage, run: () => stage.run(controller) };
};

test('a ReplicaSet of 3 creates 3 pods with its labels and owner reference, and counts them', async (t) => {
  const { stage, run } = await start();
  stage.store.put('replicasets.apps', aReplicaSet(3));
  await run();
  const pods = stage.list('pods');
  t.is(pods.length, 3);
  t.true(pods.every((pod) => /^web-[bcdfghjklmnpqrstvwxz2456789]{5}$/.test(pod.metadata.name)));
  t.deepEqual(pods[0].metadata.labels, { app: 'web' });
  t.is(pods[0].metadata.ownerReferences[0].uid, 'uid-web');
  const { status } = stage.get('replicasets.apps', 'default', 'web');
  t.deepEqual(status, { fullyLabeledReplicas: 3, observedGeneration: 1, replicas: 3, terminatingReplicas: 0 });
  t.is(stage.messages.filter((message) => message.startsWith('SuccessfulCreate: Created pod: web-')).length, 3);
});

test('1000 pods are each created once, and the status is updated before the last one is created', async (t) => {
  const { stage, run } = await start();
  stage.store.put('replicasets.apps', aReplicaSet(1000));
  await run();
  t.is(stage.list('pods').length, 1000);
  const { calls } = stage.client;
  t.is(calls.filter((call) => call.startsWith('create')).length, 1000);
  const told = calls.findIndex((call) => call.startsWith('replace'));
  t.true(told > 0 && told < calls.findLastIndex((call) => call.startsWith('create')), `${told} of ${calls.length}`);
});

test('a deleted pod is replaced even if the ReplicaSet has not changed', async (t) => {
  const { stage, run } = await start();
  stage.store.put('replicasets.apps', aReplicaSet(1));
  await run();
  for (let i = 0; i < 3; i++) {
    const [pod] = stage.list('pods');
    stage.store.remove('pods', `default/${pod.metadata.name}`);
    await run();
    t.is(stage.list('pods').length, 1);
    t.not(stage.list('pods')[0].metadata.name, pod.metadata.name);
  }
});

test('a reconcile that continues after another host has taken over creates no extra pods', async (t) => {
  const { stage, run } = await start();
  const former = new FakeClient(stage.store);
  const create = former.create.bind(former);
  former.create = async (type, draft) => {
    const written = await create(type, draft);
    if (former.calls.length === 1) await run();
    return written;
  };
  const controller = new WorkloadController(replicaSetWorkload);
  await stage.start(controller);
  stage.store.put('replicasets.apps', aReplicaSet(3));
  await t.throwsAsync(controller.reconcile('default/web', former as never), { instanceOf: ConflictError });
  t.is(stage.list('pods').length, 3);
});

test('a rejected create stops the batch and sets ReplicaFailure until creates succeed', async (t) => {
  const { stage, run } = await start();
  stage.store.put('replicasets.apps', aReplicaSet(100));
  const quota = new ForbiddenError({ group: '', resource: 'pods', name: 'web-x' }, 'exceeded quota: q');
  stage.client.refuse = (call) => {
    if (call === 'create') throw quota;
  };
  const set = () => stage.get('replicasets.apps', 'default', 'web');
  await run();
  t.is(stage.errors[0], quota);
  // The status write enqueues the key once more, which causes the second and last create call.
  t.true(stage.client.calls.filter((call) => call.startsWith('create')).length <= 2);
  t.like(set().status.conditions[0], {
    type: 'ReplicaFailure',
    status: 'True',
    reason: 'FailedCreate',
    message: 'pods "web-x" is forbidden: exceeded quota: q',
  });
  t.is(stage.messages[0], 'FailedCreate: Error creating: pods "web-x" is forbidden: exceeded quota: q');
  stage.client.refuse = () => {};
  stage.queue.add('default/web');
  await run();
  t.is(stage.list('pods').length, 100);
  t.is(set().status.conditions, undefined);
});

test('a template without labels creates no pod and sets ReplicaFailure', async (t) => {
  const { stage, run } = await start();
  const selector = { matchExpressions: [{ key: 'app', operator: 'DoesNotExist' }] };
  stage.store.put('replicasets.apps', aReplicaSet(1, { selector, template: { spec: { containers: [] } } }));
  await run();
  t.deepEqual(stage.list('pods'), []);
  const [condition] = stage.get('replicasets.apps', 'default', 'web').status.conditions;
  t.like(condition, { type: 'ReplicaFailure', reason: 'FailedCreate', message: 'unable to create pods, no labels' });
});

test('a matching orphan is adopted, one that stopped matching is released', async (t) => {
  const { stage, run } = await start();
  stage.store.put('pods', aPod('orphan'));
  stage.store.put('replicasets.apps', aReplicaSet(1));
  await run();
  t.is(stage.list('pods').length, 1);
  t.is(stage.list('pods')[0].metadata.ownerReferences[0].controller, true);
  const orphan = stage.list('pods')[0];
  stage.store.put('pods', { ...orphan, metadata: { ...orphan.metadata, labels: { app: 'other' } } });
  await run();
  t.true(stage.client.calls.includes('patch pods default/orphan'));
});

test('an orphan wakes the owners that could adopt it now, whatever the previous orphan woke', async (t) => {
  const { stage } = await start();
  const wokenBy = (name: string, metadata = {}) => {
    stage.queue.clear();
    stage.later.clear();
    stage.store.put('pods', aPod(name, { metadata }));
    return [...stage.queue, ...stage.later].join();
  };
  t.is(wokenBy('a'), '');
  stage.store.put('replicasets.apps', aReplicaSet(1));
  const woken = [wokenBy('b'), wokenBy('c', { namespace: 'other' }), wokenBy('d'), wokenBy('e', { labels: {} })];
  t.deepEqual(woken, ['default/web', '', 'default/web', '']);
});

test('scale-down deletes unassigned pods first, then unready ones, then those with a low deletion cost', async (t) => {
  const { stage, run } = await start();
  const controlled = {
    ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web', uid: 'uid-web', controller: true }],
  };
  const cheap = { ...controlled, annotations: { 'controller.kubernetes.io/pod-deletion-cost': '-5' } };
  stage.store.put('pods', aPod('good', { metadata: controlled, status: ready() }));
  stage.store.put('pods', aPod('cheap', { metadata: cheap, status: ready() }));
  stage.store.put('pods', aPod('unready', { metadata: controlled }));
  stage.store.put(
    'pods',
    aPod('unassigned', { metadata: controlled, spec: { nodeName: '' }, status: { phase: 'Pending' } }),
  );
  for (const [replicas, gone] of [
    [3, 'unassigned'],
    [2, 'unready'],
    [1, 'cheap'],
  ] as const) {
    stage.store.put('replicasets.apps', aReplicaSet(replicas));
    await run();
    t.is(stage.messages.at(-1), `SuccessfulDelete: Deleted pod: ${gone}`);
  }
});

test('a ready pod becomes available after minReadySeconds, and the ReplicaSet is requeued for then', async (t) => {
  const { stage, run } = await start();
  const controlled = {
    ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web', uid: 'uid-web', controller: true }],
  };
  stage.store.put('pods', aPod('a', { metadata: controlled, status: ready('2026-06-01T00:00:00Z') }));
  stage.store.put('replicasets.apps', aReplicaSet(1, { minReadySeconds: 10 }));
  stage.clock.jump(4_000);
  await run();
  const status = () => stage.get('replicasets.apps', 'default', 'web').status;
  t.is(status().readyReplicas, 1);
  t.is(status().availableReplicas, undefined);
  t.deepEqual(stage.outcomes.at(-1), { kind: 'again', afterMs: 6_000 });
  stage.clock.jump(6_000);
  stage.queue.add('default/web');
  await run();
  t.is(status().availableReplicas, 1);
});

test('pods that every node rejects are not recreated without limit', async (t) => {
  const { stage, run } = await start();
  stage.store.put('replicasets.apps', aReplicaSet(1));
  const status = { phase: 'Failed', reason: 'SysctlForbidden' };
  for (let i = 0; i < 50; i++) {
    await run();
    for (const pod of stage.list('pods')) {
      const metadata = { ...pod.metadata, creationTimestamp: '2026-06-01T00:00:00Z' };
      if (!pod.status?.phase) stage.store.put('pods', { ...pod, metadata, status });
    }
  }
  t.is(stage.list('pods').length, 10);
});

test('pod changes of a large ReplicaSet are batched, and a spec change is reconciled at once', async (t) => {
  const { stage, run } = await start();
  stage.store.put('replicasets.apps', aReplicaSet(200));
  await run();
  stage.later.clear();
  const [pod] = stage.list('pods');
  stage.store.put('pods', { ...pod, status: { phase: 'Running', ...ready() } });
  t.deepEqual([stage.queue.size, [...stage.later]], [0, ['default/web']]);
  const stored = stage.get('replicasets.apps', 'default', 'web');
  stage.store.put('replicasets.apps', { ...stored, metadata: { ...stored.metadata, generation: 2 } });
  t.is(stage.queue.size, 1);
  await run();
  t.is(stage.get('replicasets.apps', 'default', 'web').status.readyReplicas, 1);
});

/** Returns the pods that replace the terminating pod of a stack's service. */
async function replacementsInStack(readOnly: boolean) {
  const { stage, run } = await start();
  const template = {
    metadata: { labels: { app: 'web', 'stack.troupe.dev/name': 'shop' } },
    spec: {
      containers: [{ name: 'c', image: 'x', volumeMounts: [{ name: 'v', mountPath: '/v', readOnly }] }],
      volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'v' } }],
    },
  };
  const ownerReferences = [
    { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web', uid: 'uid-web', controller: true },
  ];
  stage.store.put('pods', aPod('old', { metadata: { ownerReferences, deletionTimestamp: '2026-01-01T00:00:00Z' } }));
  stage.store.put('replicasets.apps', aReplicaSet(1, { template }));
  await run();
  return stage.list('pods').filter(({ metadata }) => metadata.name !== 'old');
}

test("a stack's only writer is not replaced while it terminates", async (t) => {
  t.deepEqual(await replacementsInStack(false), []);
});

test("a stack's other pods are replaced at once, preferably on the same node", async (t) => {
  const [{ spec }] = await replacementsInStack(true);
  const [{ preference }] = spec.affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution;
  t.deepEqual(preference.matchFields[0].values, ['n1']);
});

test("a stack's single replica requires the node that has its data", async (t) => {
  const { stage, run } = await start();
  const labels = { app: 'web', 'stack.troupe.dev/name': 'shop' };
  const set = aReplicaSet(1, { template: { metadata: { labels }, spec: { containers: [{ name: 'c', image: 'x' }] } } });
  const annotations = { 'stack.troupe.dev/data-node': 'n2' };
  stage.store.put('replicasets.apps', { ...set, metadata: { ...set.metadata, annotations } });
  await run();
  const [{ spec }] = stage.list('pods');
  t.deepEqual(spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms, [
    { matchFields: [{ key: 'metadata.name', operator: 'In', values: ['n2'] }] },
  ]);
});
