import test from 'ava';
import { QuotaController } from '../../../../../actors/controllers/quota/quota-controller.js';
import { KindCatalog } from '../../../../../runtime/kinds/kind-catalog.js';
import { kinds } from '../../../../../schemas/kind-registry.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

const NOW = '2026-06-01T00:00:00Z';

interface Options {
  readonly spec?: object;
  readonly status?: object;
}

const aQuota = (hard: Record<string, string>, { spec = {}, status = {} }: Options = {}) => ({
  apiVersion: 'v1',
  kind: 'ResourceQuota',
  metadata: { name: 'q', namespace: 'default' },
  spec: { hard, ...spec },
  status,
});

const anObject = (kind: string, name: string, more: object = {}) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name, namespace: 'default' },
  ...more,
});

const container = (requests?: object, limits?: object, more: object = {}) => ({
  name: 'c',
  image: 'x:1',
  resources: { requests, limits },
  ...more,
});

function aPod(name: string, spec: object = {}, status: object = {}, metadata: object = {}) {
  const pod = anObject('Pod', name, { spec: { containers: [container({ cpu: '100m' })], ...spec }, status });
  return { ...pod, metadata: { ...pod.metadata, ...metadata } };
}

async function start() {
  const stage = new Stage();
  const controller = new QuotaController(new KindCatalog(kinds));
  await stage.start(controller);
  const run = async () => {
    for (const key of stage.later) stage.queue.add(key);
    stage.later.clear();
    await stage.run(controller);
    return stage.get('resourcequotas', 'default', 'q')?.status.used;
  };
  return { stage, run };
}

const big = container({ cpu: '500m', memory: '1Gi' }, { cpu: '1', memory: '2Gi' });
const podResources = { pods: '9', 'count/pods': '9', cpu: '9', 'limits.memory': '9Gi' };
const none = { pods: '0', 'count/pods': '0', cpu: '0', 'limits.memory': '0' };
const one = { pods: '1', 'count/pods': '1', cpu: '500m', 'limits.memory': '2Gi' };

for (const [title, pod, used] of [
  ['a pod', aPod('p', { containers: [big] }), one],
  ['a finished pod counts only toward count/pods', aPod('p', {}, { phase: 'Failed' }), { ...none, 'count/pods': '1' }],
  [
    'a pod past its deletion grace period counts only toward count/pods',
    aPod('p', {}, {}, { deletionTimestamp: NOW, deletionGracePeriodSeconds: 0 }),
    { ...none, 'count/pods': '1' },
  ],
  [
    'a terminating pod within its grace period counts in full',
    aPod('p', { containers: [big] }, {}, { deletionTimestamp: NOW, deletionGracePeriodSeconds: 30 }),
    one,
  ],
  [
    'sidecars count, and an init container only if it requests more',
    aPod('p', {
      containers: [big],
      initContainers: [container({ cpu: '1' }), container({ cpu: '2' }, undefined, { restartPolicy: 'Always' })],
    }),
    { ...one, cpu: '2500m' },
  ],
  [
    'pod-level requests replace container requests, and overhead is added',
    aPod('p', { containers: [big], resources: { requests: { cpu: '3' } }, overhead: { cpu: '250m' } }),
    { ...one, cpu: '3250m' },
  ],
] as const) {
  test(`quota usage: ${title}`, async (t) => {
    const { stage, run } = await start();
    stage.store.put('resourcequotas', aQuota(podResources));
    stage.store.put('pods', pod);
    t.deepEqual(await run(), used);
  });
}

const term = { topologyKey: 'zone', namespaces: ['other'] };
const scoped = {
  plain: {},
  deadline: { activeDeadlineSeconds: 9 },
  best: { containers: [container()] },
  high: { priorityClassName: 'high' },
  near: { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } },
};
const ofPriority = (operator: string, ...values: string[]) => ({
  scopeSelector: { matchExpressions: [{ scopeName: 'PriorityClass', operator, values }] },
});

for (const [scopes, names] of [
  [{ scopes: ['Terminating'] }, ['deadline']],
  [{ scopes: ['NotTerminating', 'NotBestEffort'] }, ['plain', 'high', 'near']],
  [{ scopes: ['BestEffort'] }, ['best']],
  [{ scopes: ['CrossNamespacePodAffinity'] }, ['near']],
  [ofPriority('In', 'high', 'low'), ['high']],
  [ofPriority('Exists'), ['high']],
  [ofPriority('NotIn', 'high'), ['plain', 'deadline', 'best', 'near']],
] as const) {
  test(`${JSON.stringify(scopes)} matches the pods ${names.join(' and ')}`, async (t) => {
    for (const [name, spec] of Object.entries(scoped)) {
      const { stage, run } = await start();
      stage.store.put('pods', aPod(name, spec));
      stage.store.put('resourcequotas', aQuota({ pods: '9' }, { spec: scopes }));
      t.deepEqual(await run(), { pods: names.includes(name as never) ? '1' : '0' }, name);
    }
  });
}

test('Services, PVCs and other objects are counted under their quota resource names', async (t) => {
  const { stage, run } = await start();
  const ports = [{ port: 1 }, { port: 2, nodePort: 30_000 }];
  stage.store.put('services', anObject('Service', 'a', { spec: { type: 'NodePort', ports } }));
  const noPorts = { type: 'LoadBalancer', allocateLoadBalancerNodePorts: false, ports };
  stage.store.put('services', anObject('Service', 'b', { spec: noPorts }));
  const resources = { requests: { storage: '1Gi' } };
  stage.store.put('persistentvolumeclaims', anObject('PersistentVolumeClaim', 'a', { spec: { resources } }));
  const grown = { spec: { resources, storageClassName: 'gold' }, status: { allocatedResources: { storage: '2Gi' } } };
  stage.store.put('persistentvolumeclaims', anObject('PersistentVolumeClaim', 'b', grown));
  stage.store.put('secrets', anObject('Secret', 'a'));
  stage.store.put('secrets', { ...anObject('Secret', 'b'), metadata: { name: 'b', namespace: 'other' } });
  stage.store.put('deployments.apps', anObject('Deployment', 'a'));
  const used = {
    services: '2',
    'services.nodeports': '3',
    'services.loadbalancers': '1',
    persistentvolumeclaims: '2',
    'requests.storage': '3Gi',
    'gold.storageclass.storage.k8s.io/requests.storage': '2Gi',
    'gold.storageclass.storage.k8s.io/persistentvolumeclaims': '1',
    secrets: '1',
    'count/secrets': '1',
    'count/deployments.apps': '1',
    resourcequotas: '1',
  };
  stage.store.put('resourcequotas', aQuota(Object.fromEntries(Object.keys(used).map((name) => [name, '9']))));
  t.deepEqual(await run(), used);
});

test('a ResourceClaim is charged the most devices that it could get of each class', async (t) => {
  const { stage, run } = await start();
  const wish = (deviceClassName: string, count?: number) =>
    count ? { deviceClassName, allocationMode: 'ExactCount', count } : { deviceClassName, allocationMode: 'All' };
  const claim = (name: string, requests: readonly object[]) => ({
    apiVersion: 'resource.k8s.io/v1',
    kind: 'ResourceClaim',
    metadata: { name, namespace: 'default' },
    spec: { devices: { requests } },
  });
  const either = { name: 'b', firstAvailable: [wish('gpu', 1), wish('gpu', 4), wish('tpu', 2)] };
  stage.store.put('resourceclaims.resource.k8s.io', claim('a', [{ name: 'a', exactly: wish('gpu', 2) }, either]));
  stage.store.put('resourceclaims.resource.k8s.io', claim('b', [{ name: 'a', exactly: wish('nic') }]));
  const used = {
    'count/resourceclaims.resource.k8s.io': '2',
    'gpu.deviceclass.resource.k8s.io/devices': '6',
    'tpu.deviceclass.resource.k8s.io/devices': '2',
    'nic.deviceclass.resource.k8s.io/devices': '32',
    'fpga.deviceclass.resource.k8s.io/devices': '0',
  };
  stage.store.put('resourcequotas', aQuota(Object.fromEntries(Object.keys(used).map((name) => [name, '99']))));
  t.deepEqual(await run(), used);
});

test('the VolumeAttributesClass scope matches the current and the requested class of a PVC', async (t) => {
  const inClass = (operator: string, ...values: string[]) => ({
    scopeSelector: { matchExpressions: [{ scopeName: 'VolumeAttributesClass', operator, values }] },
  });
  for (const [spec, used] of [
    [inClass('Exists'), '2'],
    [inClass('In', 'fast'), '2'],
    [inClass('In', 'slow'), '1'],
    [inClass('DoesNotExist'), '1'],
  ] as const) {
    const { stage, run } = await start();
    const claims = [
      [{}, {}],
      [{ volumeAttributesClassName: 'fast' }, {}],
      [{ volumeAttributesClassName: 'fast' }, { currentVolumeAttributesClassName: 'slow' }],
    ];
    for (const [i, [asked, status]] of claims.entries())
      stage.store.put('persistentvolumeclaims', anObject('PersistentVolumeClaim', `c${i}`, { spec: asked, status }));
    stage.store.put('resourcequotas', aQuota({ persistentvolumeclaims: '9' }, { spec }));
    t.deepEqual(await run(), { persistentvolumeclaims: used }, JSON.stringify(spec));
  }
});

test('a resource that cannot be counted keeps its usage, and one removed from the quota is dropped', async (t) => {
  const { stage, run } = await start();
  const status = { used: { 'count/widgets.example.com': '3', pods: '4' } };
  stage.store.put('resourcequotas', aQuota({ 'count/widgets.example.com': '9', 'count/events': '9' }, { status }));
  t.deepEqual(await run(), { 'count/widgets.example.com': '3' });
});

test('only relevant changes reconcile a quota, and it is requeued when a grace period expires', async (t) => {
  const { stage, run } = await start();
  stage.store.put('resourcequotas', aQuota({ pods: '9' }));
  t.deepEqual(await run(), { pods: '0' });
  t.deepEqual(stage.outcomes.at(-1), { kind: 'again', afterMs: 300_000 });
  stage.store.put('pods', aPod('p'));
  t.deepEqual(await run(), { pods: '1' });
  const runs = stage.outcomes.length;
  stage.store.put('pods', aPod('p', {}, { phase: 'Running' }));
  stage.store.put('secrets', anObject('Secret', 'a'));
  stage.store.put('pods', { ...aPod('q'), metadata: { name: 'q', namespace: 'other' } });
  await run();
  t.is(stage.outcomes.length, runs);
  stage.store.put('pods', aPod('p', {}, {}, { deletionTimestamp: NOW, deletionGracePeriodSeconds: 30 }));
  await run();
  t.deepEqual(stage.outcomes.at(-1), { kind: 'again', afterMs: 30_001 });
});
