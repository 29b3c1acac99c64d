import test from 'ava';
import { DisruptionController } from '../../../../../actors/controllers/disruption/disruption-controller.js';
import { deriveCustomType } from '../../../../../runtime/kinds/custom-type.js';
import { KindCatalog } from '../../../../../runtime/kinds/kind-catalog.js';
import { kinds } from '../../../../../schemas/kind-registry.js';
import { aDefinition, aWidget } from '../../../schemas/custom/a-definition.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

const BUDGETS = 'poddisruptionbudgets.policy';

const aBudget = (spec: any, more: any = {}) => ({
  apiVersion: 'policy/v1',
  kind: 'PodDisruptionBudget',
  metadata: { name: 'web', namespace: 'default', generation: 1, ...more.metadata },
  spec: { selector: { matchLabels: { app: 'web' } }, ...spec },
  status: more.status,
});

const set = { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web-1', uid: 'uid-web-1', controller: true };

const aPod = (name: string, more: any = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'default', labels: { app: 'web' }, ownerReferences: [set], ...more.metadata },
  spec: { nodeName: 'n1', containers: [] },
  status: {
    phase: 'Running',
    conditions: [
      { type: 'Ready', status: more.unready ? 'False' : 'True', lastTransitionTime: '2026-01-01T00:00:00Z' },
    ],
  },
});

const start = async (catalog = new KindCatalog(kinds)) => {
  const stage = new Stage();
  const controller = new DisruptionController(catalog);
  await stage.start(controller);
  const owner = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web', uid: 'uid-web', controller: true };
  const spec = { replicas: 3, selector: {} };
  stage.store.put('deployments.apps', {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'web', namespace: 'default' },
    spec: { ...spec, replicas: 4 },
  });
  stage.store.put('replicasets.apps', {
    apiVersion: 'apps/v1',
    kind: 'ReplicaSet',
    metadata: { name: 'web-1', namespace: 'default', ownerReferences: [owner] },
    spec,
  });
  const run = () => stage.run(controller);
  return { stage, controller, run, status: () => stage.get(BUDGETS, 'default', 'web').status };
};

const condition = (status: 'True' | 'False') => ({
  type: 'DisruptionAllowed',
  status,
  observedGeneration: 1,
  reason: status === 'True' ? 'SufficientPods' : 'InsufficientPods',
  message: '',
  lastTransitionTime: '2026-06-01T00:00:00Z',
});

test('an integer minAvailable allows as many disruptions as there are healthy pods above it', async (t) => {
  const { stage, run, status } = await start();
  stage.store.put(BUDGETS, aBudget({ minAvailable: 2 }));
  stage.store.put('pods', aPod('a'));
  stage.store.put('pods', aPod('b'));
  stage.store.put('pods', aPod('c'));
  stage.store.put('pods', aPod('d', { unready: true }));
  stage.store.put('pods', aPod('other', { metadata: { labels: { app: 'db' } } }));
  await run();
  t.deepEqual(status(), {
    conditions: [condition('True')],
    currentHealthy: 3,
    desiredHealthy: 2,
    disruptionsAllowed: 1,
    expectedPods: 4,
    observedGeneration: 1,
  });
  const writes = stage.client.calls.length;
  stage.store.put('pods', aPod('d', { unready: true, metadata: { annotations: { a: 'b' } } }));
  await run();
  t.is(stage.client.calls.length, writes, 'an unchanged status is not written');
});

test('maxUnavailable and percentages are based on the replicas of the Deployment, rounded up', async (t) => {
  const { stage, run, status } = await start();
  for (const name of ['a', 'b', 'c']) stage.store.put('pods', aPod(name));
  stage.store.put(BUDGETS, aBudget({ maxUnavailable: '30%' }));
  await run();
  t.like(status(), { currentHealthy: 3, desiredHealthy: 2, disruptionsAllowed: 1, expectedPods: 4 });
  stage.store.put(BUDGETS, aBudget({ minAvailable: '51%' }, { metadata: { generation: 2 } }));
  await run();
  t.like(status(), { currentHealthy: 3, desiredHealthy: 3, disruptionsAllowed: 0, observedGeneration: 2 });
  stage.store.put('deployments.apps', {
    ...stage.get('deployments.apps', 'default', 'web'),
    spec: { replicas: 2, selector: {} },
  });
  await run();
  t.like(status(), { desiredHealthy: 2, disruptionsAllowed: 1, expectedPods: 2 });
});

test('a pod in disruptedPods counts as unhealthy for two minutes, then a NotDeleted event is emitted', async (t) => {
  const { stage, run, status } = await start();
  stage.store.put('pods', aPod('a'));
  stage.store.put('pods', aPod('b'));
  const disruptedPods = { a: '2026-06-01T00:00:00Z', gone: '2026-06-01T00:00:00Z' };
  stage.store.put(BUDGETS, aBudget({ minAvailable: 1 }, { status: { disruptedPods } }));
  await run();
  t.like(status(), { currentHealthy: 1, disruptionsAllowed: 0, disruptedPods: { a: '2026-06-01T00:00:00Z' } });
  t.is(status().disruptedPods.gone, undefined);
  t.deepEqual(stage.outcomes.at(-1), { kind: 'again', afterMs: 120_001 });
  stage.clock.jump(120_001);
  stage.queue.add('default/web');
  await run();
  t.like(status(), { currentHealthy: 2, disruptionsAllowed: 1 });
  t.is(status().disruptedPods, undefined);
  t.deepEqual(stage.messages, ["NotDeleted: Pod was expected by PDB default/web to be deleted but it wasn't"]);
});

const WIDGETS = 'widgets.example.com';
const scale = { specReplicasPath: '.spec.instances', statusReplicasPath: '.status.instances' };
const widgets = deriveCustomType(aDefinition({ type: 'object' }, { subresources: { scale } }));
const aWidgetsPod = (name: string) => {
  const { apiVersion, kind, metadata } = aWidget();
  const owner = { apiVersion, kind, name: metadata.name, uid: metadata.uid, controller: true };
  return aPod(name, { metadata: { ownerReferences: [owner] } });
};

const ofWidget = test.macro(async (t, learned: 'before' | 'after' | 'late') => {
  const catalog = new KindCatalog(kinds);
  const learn = () => catalog.setCustomType(WIDGETS, widgets);
  if (learned === 'before') learn();
  const { stage, run, status } = await start(catalog);
  if (learned === 'after') learn();
  stage.store.put(WIDGETS, aWidget({ instances: 3 }));
  for (const name of ['a', 'b', 'c']) stage.store.put('pods', aWidgetsPod(name));
  stage.store.put(BUDGETS, aBudget({ maxUnavailable: 1 }));
  await run();
  if (learned === 'late') {
    t.like(status(), { disruptionsAllowed: 0 });
    t.deepEqual(stage.outcomes.at(-1), { kind: 'again', afterMs: 30_000 });
    learn();
    stage.queue.add('default/web');
    await run();
  }
  t.like(status(), { expectedPods: 3, desiredHealthy: 2, disruptionsAllowed: 1 });
});

test('the scale of a custom resource is read from the specReplicasPath of its CRD', ofWidget, 'before');
test('a CRD can be registered after the controller has started', ofWidget, 'after');
test('a CRD can be registered after the pods that its objects own', ofWidget, 'late');

test('a custom resource without a replica count blocks all evictions', async (t) => {
  const catalog = new KindCatalog(kinds);
  catalog.setCustomType(WIDGETS, widgets);
  const { stage, run, status } = await start(catalog);
  stage.store.put(WIDGETS, aWidget({}));
  stage.store.put('pods', aWidgetsPod('a'));
  stage.store.put(BUDGETS, aBudget({ maxUnavailable: 1 }));
  await run();
  t.like(status(), { disruptionsAllowed: 0 });
  t.is(status().conditions[0].reason, 'SyncFailed');
});

test('a pod whose controller is not found blocks all evictions', async (t) => {
  const { stage, run, status } = await start();
  stage.store.put('pods', aPod('a', { metadata: { ownerReferences: [{ ...set, uid: 'uid-of-another' }] } }));
  stage.store.put(BUDGETS, aBudget({ maxUnavailable: 1 }));
  await run();
  t.like(status(), { disruptionsAllowed: 0 });
  t.like(status().conditions[0], {
    status: 'False',
    reason: 'SyncFailed',
    message: 'found no controllers for pod "a"',
  });
});

test("a budget is computed again when a workload's replicas change, but not when only its status does", async (t) => {
  const { stage, controller, run } = await start();
  stage.store.put(BUDGETS, aBudget({ maxUnavailable: 1 }));
  await run();
  const reconcile = controller.reconcile.bind(controller);
  let runs = 0;
  controller.reconcile = (...args) => {
    runs++;
    return reconcile(...args);
  };
  const deployment = stage.get('deployments.apps', 'default', 'web');
  stage.store.put('deployments.apps', { ...deployment, status: { readyReplicas: 1 } });
  await run();
  t.is(runs, 0);
  stage.store.put('deployments.apps', { ...deployment, spec: { ...deployment.spec, replicas: 5 } });
  await run();
  t.is(runs, 1);
});

test('a budget follows changes of labels with any form of selector', async (t) => {
  const matchExpressions = [{ key: 'tier', operator: 'Exists' }];
  for (const selector of [{ matchLabels: { app: 'web', tier: '' } }, { matchExpressions }]) {
    const { stage, run, status } = await start();
    stage.store.put(BUDGETS, aBudget({ minAvailable: 1, selector }));
    for (const labels of [{ app: 'web' }, { app: 'web', tier: '' }, {}]) {
      stage.store.put('pods', aPod('a', { metadata: { labels } }));
      await run();
      t.is(status().currentHealthy, 'tier' in labels ? 1 : 0);
    }
  }
});
