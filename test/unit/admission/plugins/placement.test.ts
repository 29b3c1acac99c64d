import test from 'ava';
import { ApiStage } from '../../../harness/stage/api-stage.js';

const ZONE = 'topology.kubernetes.io/zone';
const NODES = '/api/v1/nodes';
const PODS = '/api/v1/namespaces/default/pods';
const MERGE = { 'content-type': 'application/merge-patch+json' };
const STRATEGIC = { 'content-type': 'application/strategic-merge-patch+json' };
const NETWORKING = '/apis/networking.k8s.io/v1';

const aPod = (name: string, spec: object = {}, labels = {}) => ({
  metadata: { name, labels },
  spec: { containers: [{ name: 'c', image: 'app:1' }], ...spec },
});

async function started(t: Parameters<typeof ApiStage.start>[0], options: Parameters<typeof ApiStage.start>[1] = {}) {
  const api = await ApiStage.start(t, options);
  await api.ok('POST', '/api/v1/namespaces/default/serviceaccounts', { metadata: { name: 'default' } });
  await api.ok('POST', NODES, { metadata: { name: 'far', labels: { [ZONE]: 'a', disk: 'ssd' } } });
  return api;
}

test('a pod gets the zone label of its node, whether it sets nodeName or is bound later', async (t) => {
  const binds: unknown[] = [];
  const podBinder = { bind: async (_: unknown, node: string, binding: unknown) => void binds.push([node, binding]) };
  const api = await started(t, { podBinder });
  const placed = await api.ok('POST', PODS, aPod('a', { nodeName: 'far' }, { [ZONE]: 'z', app: 'web' }));
  t.deepEqual(placed.metadata.labels, { [ZONE]: 'a', app: 'web' });
  const free = await api.ok('POST', PODS, aPod('b', {}, { app: 'web' }));
  t.deepEqual(free.metadata.labels, { app: 'web' });
  await api.ok('POST', `${PODS}/b/binding`, { metadata: { name: 'b' }, target: { kind: 'Node', name: 'far' } });
  t.deepEqual(binds, [['far', { labels: { [ZONE]: 'a' }, annotations: undefined }]]);
  t.is((await api.ok('POST', PODS, aPod('c', { nodeName: 'unknown' }))).metadata.labels, undefined);
});

test('a Node created through the API gets the not-ready taint, without duplicates', async (t) => {
  const api = await started(t);
  const taint = { key: 'node.kubernetes.io/not-ready', effect: 'NoSchedule' };
  t.deepEqual((await api.ok('GET', `${NODES}/far`)).spec.taints, [taint]);
  const own = { key: 'gpu', effect: 'NoSchedule' };
  const tainted = await api.ok('POST', NODES, { metadata: { name: 'b' }, spec: { taints: [own, taint] } });
  t.deepEqual(tainted.spec.taints, [own, taint]);
});

test('an Ingress without a class gets the newest default IngressClass', async (t) => {
  const api = await started(t);
  const ingress = async (name: string, spec: object = {}, annotations = {}) => {
    const backend = { service: { name: 'web', port: { number: 80 } } };
    const body = { metadata: { name, annotations }, spec: { defaultBackend: backend, ...spec } };
    return (await api.ok('POST', `${NETWORKING}/namespaces/default/ingresses`, body)).spec.ingressClassName;
  };
  t.is(await ingress('none'), undefined);
  for (const [name, isDefault] of Object.entries({ old: 'true', new: 'true', other: 'false' })) {
    const annotations = { 'ingressclass.kubernetes.io/is-default-class': isDefault };
    await api.ok('POST', `${NETWORKING}/ingressclasses`, {
      metadata: { name, annotations },
      spec: { controller: 'a/b' },
    });
    await api.stage.clock.advance(1_000);
  }
  t.is(await ingress('a'), 'new');
  t.is(await ingress('b', { ingressClassName: 'other' }), 'other');
  t.is(await ingress('c', {}, { 'kubernetes.io/ingress.class': 'old' }), undefined);
});

test('a scheduled pod can be resized only on Linux and within the allocatable resources of its node', async (t) => {
  const api = await started(t);
  await api.ok('PATCH', `${NODES}/far/status`, { status: { allocatable: { cpu: '2', memory: '1Gi' } } }, MERGE);
  const sized = (cpu: string, memory = '1Mi') => [{ name: 'c', resources: { requests: { cpu, memory } } }];
  for (const [name, nodeName] of [['placed', 'far'], ['free']] as const)
    await api.ok('POST', PODS, aPod(name, { nodeName, containers: [{ ...sized('1')[0], image: 'app:1' }] }));
  const resize = (name: string, containers: object) =>
    api.ok('PATCH', `${PODS}/${name}/resize`, { spec: { containers } }, STRATEGIC);
  await resize('placed', sized('2'));
  await resize('free', sized('3'));
  const why = "node didn't have enough allocatable resources: cpu, requested: 3000, allocatable: 2000";
  const more = `${why}; memory, requested: 2147483648, allocatable: 1073741824`;
  await t.throwsAsync(resize('placed', sized('3')), { message: `403 pods "placed" is forbidden: ${why}` });
  await t.throwsAsync(resize('placed', sized('3', '2Gi')), { message: `403 pods "placed" is forbidden: ${more}` });
  await api.ok('PATCH', `${NODES}/far`, { metadata: { labels: { 'kubernetes.io/os': 'windows' } } }, MERGE);
  await t.throwsAsync(resize('placed', sized('1')), {
    message: '403 pods "placed" is forbidden: pod resize is only supported on linux nodes, node "far" is "windows"',
  });
});

test('a pod-level resize requires the node to declare the feature', async (t) => {
  const api = await started(t);
  const spec = { nodeName: 'far', resources: { limits: { cpu: '1' } }, containers: [{ name: 'c', image: 'app:1' }] };
  await api.ok('PATCH', `${NODES}/far/status`, { status: { allocatable: { cpu: '8' } } }, MERGE);
  await api.ok('POST', PODS, aPod('whole', spec));
  const resize = (cpu: string) =>
    api.ok('PATCH', `${PODS}/whole/resize`, { spec: { resources: { limits: { cpu } } } }, MERGE);
  const feature = 'InPlacePodLevelResourcesVerticalScaling';
  const why = `pod update requires features ${feature} which are not available on node "far"`;
  await t.throwsAsync(resize('2'), { message: `403 pods "whole" is forbidden: ${why}` });
  await api.ok('PATCH', `${NODES}/far/status`, { status: { declaredFeatures: [feature] } }, MERGE);
  t.deepEqual((await resize('2')).spec.resources.limits, { cpu: '2' });
});
