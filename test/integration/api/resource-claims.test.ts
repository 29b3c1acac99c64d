/** Dynamic resource allocation as users see it, on simulated nodes with hand-written ResourceSlices. */
import type { ExecutionContext } from 'ava';
import type { ResourceClaim } from '../../../schemas/kinds/devices/resource-claim.js';
import type { Pod } from '../../../schemas/meta/object.js';
import { until } from '../../harness/deadlines.js';
import { aPod } from '../../harness/fixtures/a-workload.js';
import {
  aClaim,
  aClaimTemplate,
  aDeviceClass,
  aRequest,
  aSlice,
  aTaintRule,
  claiming,
  selecting,
} from '../../harness/fixtures/device-objects.js';
import { type ClusterTestContext, onCluster } from '../../harness/cluster/on-cluster.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { runTroupe } from '../../harness/cluster/troupe-process.js';

const check = await onCluster({ nodes: 2 });

const GROUP = '/apis/resource.k8s.io/v1';
const MERGE = { type: 'application/merge-patch+json' };

/** Each test has its own driver, and a class, template and claim that request one of its devices. */
async function setUp(t: ExecutionContext, { k, namespace, troupe }: ClusterTestContext) {
  const api = rawApi(troupe.kubeconfig);
  const driver = `${namespace}.example.com`;
  const [podsPath, claimsPath] = [
    `/api/v1/namespaces/${namespace}/pods`,
    `${GROUP}/namespaces/${namespace}/resourceclaims`,
  ];
  const nodes: string[] = (await api('GET', '/api/v1/nodes')).body.items.map(({ metadata }: Pod) => metadata.name);
  const devices = { requests: [aRequest(namespace)] };
  const spec = { ...selecting(`device.driver == "${driver}"`), extendedResourceName: `example.com/${namespace}` };
  await k.apply(aDeviceClass(namespace, spec), aClaimTemplate('gpu', devices), aClaim('shared', devices));
  const post = async (path: string, object: object) =>
    t.is((await api('POST', path, JSON.stringify(object))).status, 201);
  const pod = async (name: string): Promise<Pod> => (await api('GET', `${podsPath}/${name}`)).body;
  const claims = async (): Promise<ResourceClaim[]> => (await api('GET', claimsPath)).body.items;
  return {
    api,
    driver,
    nodes,
    claimsPath,
    pod,
    claims,
    publish: (name: string, list: Parameters<typeof aSlice>[1], where: object) =>
      post(`${GROUP}/resourceslices`, aSlice(`${namespace}-${name}`, list, { driver, ...where })),
    create: (name: string, options: Parameters<typeof aPod>[1]) => post(podsPath, aPod(name, options)),
    remove: (name: string) => api('DELETE', `${podsPath}/${name}`),
    running: (name: string) =>
      until(
        () => pod(name),
        ({ status }) => status?.phase === 'Running',
      ),
    pending: (name: string, reason: RegExp) =>
      until(
        () => pod(name),
        ({ status }) => reason.test(status?.conditions?.[0]?.message ?? ''),
      ),
    claimOf: async (name: string) =>
      (await claims()).find(({ status }) => status?.reservedFor?.some((consumer) => consumer.name === name)),
  };
}

const deviceOf = (claim: ResourceClaim | undefined) => claim?.status?.allocation?.devices?.results?.[0]?.device;

check('two pods get different devices, and a third waits with a reason until one is deleted', async (t, place) => {
  const { publish, create, running, pending, remove, claimOf, claims, nodes } = await setUp(t, place);
  await publish('local', ['x', 'y'], { nodeName: nodes[1] });
  for (const name of ['a', 'b', 'c']) await create(name, claiming({ template: 'gpu' }));
  for (const name of ['a', 'b']) t.is((await running(name)).spec.nodeName, nodes[1]);
  const [first, second] = [await claimOf('a'), await claimOf('b')];
  t.deepEqual(new Set([deviceOf(first), deviceOf(second)]), new Set(['x', 'y']));
  t.deepEqual(first!.metadata.finalizers, ['resource.kubernetes.io/delete-protection']);
  await pending('c', /1 cannot allocate all claims .* matching devices are in use/);
  const explained = await runTroupe([
    'explain-placement',
    'c',
    '-n',
    place.namespace,
    '--kubeconfig',
    place.troupe.kubeconfig,
  ]);
  t.regex(explained.stdout, new RegExp(`request gpu needs 1 device of class ${place.namespace}: no device matches`));
  await remove('a');
  await running('c');
  t.is(deviceOf(await claimOf('c')), deviceOf(first));
  await until(claims, (all) => all.every(({ metadata }) => metadata.uid !== first!.metadata.uid));
});

check('pods that share a claim follow its device, and the last one frees it', async (t, place) => {
  const { api, claimsPath, publish, create, running, pending, remove, claims, nodes } = await setUp(t, place);
  await create('a', claiming({ claim: 'shared' }));
  await pending('a', /no device matches/);
  for (const nodeName of nodes) await publish(nodeName, ['x'], { nodeName });
  const { nodeName } = (await running('a')).spec;
  await create('b', claiming({ claim: 'shared' }));
  await create('pinned', claiming({ claim: 'shared' }, { nodeName }));
  for (const name of ['b', 'pinned']) t.is((await running(name)).spec.nodeName, nodeName);
  await api('DELETE', `${claimsPath}/shared`);
  await create('late', claiming({ claim: 'shared' }));
  await pending('late', /resourceclaim "shared" is being deleted/);
  for (const name of ['a', 'b', 'pinned']) await remove(name);
  await until(claims, (all) => all.length === 0);
  await pending('late', /resourceclaim "shared" not found/);
});

check(
  'an extended resource is allocated through a generated claim, which a finished pod gives up',
  async (t, place) => {
    const { api, publish, create, running, pending, claims } = await setUp(t, place);
    await publish('fabric', ['x', 'y'], { allNodes: true });
    const wanting = (resource: string) => ({ container: { resources: { limits: { [resource]: '2' } } } });
    await create('a', wanting(`example.com/${place.namespace}`));
    const { status } = await running('a');
    t.like(status!.extendedResourceClaimStatus!.requestMappings, [
      { containerName: 'main', requestName: 'container-0-request-0' },
    ]);
    await create('b', wanting(`deviceclass.resource.kubernetes.io/${place.namespace}`));
    await pending('b', /needs 2 devices .* in use/);
    const path = `/api/v1/namespaces/${place.namespace}/pods/a`;
    await api('PATCH', path, JSON.stringify({ spec: { activeDeadlineSeconds: 1 } }), MERGE);
    await running('b');
    await until(claims, (all) => all.every(({ metadata }) => !metadata.name.startsWith('a-')));
  },
);

check('a NoExecute rule evicts the pods of its devices, after a dry run that counts them', async (t, place) => {
  const { api, driver, publish, create, running, pending, pod } = await setUp(t, place);
  await publish('fabric', ['x'], { allNodes: true });
  await create('a', claiming({ template: 'gpu' }));
  const { nodeName } = (await running('a')).spec;
  // Another node's slice cannot taint the device.
  const pool = { name: `${place.namespace}-fabric`, generation: 2, resourceSliceCount: 1 };
  const taints = [{ key: 'example.com/forged', effect: 'NoExecute' as const }];
  await publish('impostor', [{ name: 'x', taints }], { nodeName: `not-${nodeName}`, pool });
  const rule = async (): Promise<{ message: string }> =>
    (await api('GET', `${GROUP}/devicetaintrules/${place.namespace}`)).body.status?.conditions?.[0];
  await place.k.apply(aTaintRule(place.namespace, { driver }, 'None'));
  t.regex((await until(rule, Boolean)).message, /would evict 1 pod in 1 namespace/);
  await place.k.apply(aTaintRule(place.namespace, { driver }, 'NoExecute'));
  await until(
    () => pod('a'),
    ({ kind }) => kind !== 'Pod',
  );
  await create('b', claiming({ template: 'gpu' }));
  await pending('b', /matching devices are tainted/);
  await api('DELETE', `${GROUP}/devicetaintrules/${place.namespace}`);
  await running('b');
});

check('a pod is bound only when its binding conditions are met, and a failure starts over', async (t, place) => {
  const { api, driver, claimsPath, publish, create, running, pod, claimOf } = await setUp(t, place);
  const device = {
    name: 'x',
    bindsToNode: true,
    bindingConditions: ['Attached'],
    bindingFailureConditions: ['Failed'],
  };
  await publish('fabric', [device], { allNodes: true });
  await create('a', claiming({ claim: 'shared' }));
  const report = async (type: string) => {
    await until(
      () => claimOf('a'),
      (claim) => claim !== undefined && !claim.status!.devices,
    );
    t.is(
      (
        await until(
          () => pod('a'),
          ({ status }) => Boolean(status?.nominatedNodeName),
        )
      ).spec.nodeName,
      undefined,
    );
    const conditions = [
      { type, status: 'True', reason: 'Test', message: '', lastTransitionTime: '2026-01-01T00:00:00Z' },
    ];
    const status = { devices: [{ driver, pool: `${place.namespace}-fabric`, device: 'x', conditions }] };
    t.is((await api('PATCH', `${claimsPath}/shared/status`, JSON.stringify({ status }), MERGE)).status, 200);
  };
  await report('Failed');
  await report('Attached');
  await running('a');
});

check('no pod is preempted for a device, but one is for the CPU beside a free device', async (t, place) => {
  const { api, publish, create, running, pending, pod, nodes } = await setUp(t, place);
  await publish('local', ['x', 'y'], { nodeName: nodes[0] });
  const { cpu } = (await api('GET', `/api/v1/nodes/${nodes[0]}`)).body.status.allocatable;
  const urgent = (requests: object) => {
    const options = claiming({ template: 'gpu' }, { priorityClassName: 'system-cluster-critical' });
    return { ...options, container: { resources: { ...options.container.resources, requests } } };
  };
  await create('holder', claiming({ template: 'gpu' }));
  await create('victim', { container: { resources: { requests: { cpu } } }, pod: { nodeName: nodes[0] } });
  for (const name of ['holder', 'victim']) await running(name);
  await create('first', urgent({ cpu: '1' }));
  await running('first');
  await create('second', urgent({}));
  await pending('second', /in use.*Preemption is not helpful/);
  t.is((await pod('holder')).metadata.deletionTimestamp, undefined);
});

check('a gang gets its devices together or not at all', async (t, place) => {
  const { publish, running, pending, claims } = await setUp(t, place);
  await publish('one', ['x'], { allNodes: true });
  const labels = { 'scheduling.troupe.dev/pod-group': 'job' };
  const annotations = { 'scheduling.troupe.dev/pod-group-min': '2' };
  await place.k.apply(
    ...['a', 'b'].map((name) => ({
      ...aPod(name, claiming({ template: 'gpu' })),
      metadata: { name, labels, annotations },
    })),
  );
  await pending('b', /matching devices are in use/);
  t.deepEqual(
    (await claims()).flatMap((claim) => deviceOf(claim) ?? []),
    [],
  );
  await publish('two', ['y'], { allNodes: true });
  for (const name of ['a', 'b']) await running(name);
});

check('a burst of pods uses each device once, and all pods of a shared claim get the same device', async (t, place) => {
  const { publish, create, running, claims, nodes } = await setUp(t, place);
  const names = (prefix: string, length: number) => Array.from({ length }, (_, i) => `${prefix}-${i}`);
  await publish('local', names('local', 4), { nodeName: nodes[0] });
  await publish('fabric', names('remote', 9), { allNodes: true });
  const [own, sharing] = [names('own', 12), names('sharing', 6)];
  await Promise.all([
    ...own.map((name) => create(name, claiming({ template: 'gpu' }))),
    ...sharing.map((name) => create(name, claiming({ claim: 'shared' }))),
  ]);
  for (const name of [...own, ...sharing]) await running(name);
  t.is(new Set((await claims()).map(deviceOf)).size, 13);
});
