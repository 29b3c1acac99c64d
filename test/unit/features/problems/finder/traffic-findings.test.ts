import test, { type ExecutionContext } from 'ava';
import { ProblemFinder } from '../../../../../features/problems/finder/problem-finder.js';
import type { ProblemQuery } from '../../../../../features/problems/finder/problem-scope.js';
import { findInGatewayRoute } from '../../../../../features/problems/finder/route-findings.js';
import { ROUTES_CONDITION, toRoutesCondition } from '../../../../../networking/proxy/failing-routes.js';
import { KindCatalog } from '../../../../../runtime/kinds/kind-catalog.js';
import { INGRESS_PROXY_CONTROLLER } from '../../../../../schemas/kinds/networking/default-ingress-class.js';
import type { KubeObject } from '../../../../../schemas/meta/object.js';
import { formatMicroTime } from '../../../../../schemas/meta/time.js';
import { lockName } from '../../../../../schemas/stacks/lock-name.js';
import { aDeployment, aPod } from '../../../../harness/fixtures/a-workload.js';
import { clientOf } from '../../../../harness/stage/built-in-claims.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';
import { startStage } from '../../../../harness/stage/stage.js';

const NETWORKING = 'networking.k8s.io/v1';
const named = (name: string) => ({ namespace: 'default', name });

const aService = (name: string, spec: object = {}, metadata: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { ...named(name), ...metadata },
  spec: { selector: { app: name }, ports: [{ port: 80 }], ...spec },
});

const anIngress = (name: string, ingressClassName = 'troupe', service = name) => ({
  apiVersion: NETWORKING,
  kind: 'Ingress',
  metadata: named(name),
  spec: { ingressClassName, defaultBackend: { service: { name: service, port: { number: 80 } } } },
});

const aClass = (name: string, controller: string) => ({
  apiVersion: NETWORKING,
  kind: 'IngressClass',
  metadata: { name },
  spec: { controller },
});

const aSlice = (service: string) => ({
  apiVersion: 'discovery.k8s.io/v1',
  kind: 'EndpointSlice',
  metadata: { ...named(service), labels: { 'kubernetes.io/service-name': service } },
  addressType: 'IPv4',
  ports: [{ name: '', port: 80 }],
  endpoints: [{ addresses: ['10.1.0.1'] }],
});

function inDefault(object: object): KubeObject {
  const { metadata } = object as KubeObject;
  return { ...object, metadata: { ...metadata, namespace: 'default' } } as KubeObject;
}

async function aCluster(t: ExecutionContext) {
  const stage = await startStage();
  const { controlPlane, clock, container } = stage;
  t.teardown(() => controlPlane.stop());
  await controlPlane.ensure([
    aClass('troupe', INGRESS_PROXY_CONTROLLER),
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: named('default') },
  ]);
  const client = clientOf(stage);
  async function setStatus(type: string, key: string, status: object): Promise<void> {
    const { uid } = (await client.read(type, key))!.object.metadata;
    await client.updateStatus(type, key, uid, () => status);
  }
  /** Returns the problems with a matching reason, as `NAME REASON: CAUSE ADVICE`. */
  async function find(reasons: RegExp, afterMs = 60_000, mayList: ProblemQuery['mayList'] = async () => true) {
    const later = Object.assign(new ManualClock(), { now: () => clock.now() + afterMs });
    const kinds = container.resolve(KindCatalog);
    const { problems } = await new ProblemFinder({ caches: controlPlane.caches, kinds, clock: later }).find({
      mayList,
    });
    return problems
      .filter(({ problem }) => reasons.test(problem.reason))
      .map(({ problem: { owner, reason, cause, advice } }) => `${owner.name} ${reason}: ${cause} ${advice}`)
      .sort();
  }
  return {
    clock,
    client,
    setStatus,
    find,
    add: (...objects: object[]) => controlPlane.ensure(objects as KubeObject[]),
  };
}

test('a Service whose selector matches no pod is a problem, which is critical if it is exposed', async (t) => {
  const { add, find } = await aCluster(t);
  const selector = { app: 'wbe' };
  await add(inDefault(aPod('web')), aService('inner', { selector }), aService('site', { selector }), anIngress('site'));
  await add(aService('balanced', { selector, type: 'LoadBalancer' }));
  const text =
    'The Service can reach no pod: the selector app=wbe matches no pod. Pod web has app=web: fix the selector or these labels.';
  t.deepEqual(await find(/^Service/, 10_000), []);
  t.deepEqual(await find(/^Service/), [
    `balanced ServiceDown: ${text}`,
    `inner ServiceWithoutEndpoints: ${text}`,
    `site ServiceDown: ${text}`,
  ]);
  t.deepEqual(await find(/^Service/, 60_000, async ({ type }) => type !== 'pods'), [], "it names others' pods");
});

test("a workload that is scaled to zero, a starting pod and an operator's spare Service are no problem", async (t) => {
  const { add, find } = await aCluster(t);
  const owner = { apiVersion: 'a.example/v1', kind: 'Cluster', name: 'db', uid: 'db', controller: true };
  await add(inDefault(aDeployment('idle', { replicas: 0 })), aService('idle'), anIngress('idle'));
  await add(inDefault(aPod('slow')), aService('slow'), anIngress('slow'));
  await add(aService('db-ro', {}, { ownerReferences: [owner] }), aService('peers', { clusterIP: 'None' }));
  t.deepEqual(await find(/^Service/), []);
});

test("a stack's Service may wait for its workload while the stack is being deployed", async (t) => {
  const { add, find, clock } = await aCluster(t);
  await add(aService('web', { type: 'LoadBalancer' }, { labels: { 'stack.troupe.dev/name': 'shop' } }));
  const spec = { renewTime: formatMicroTime(clock.now()) };
  await add({ apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: named(lockName('shop')), spec });
  t.deepEqual(await find(/^Service/), []);
  t.is((await find(/^Service/, 180_000)).length, 1);
});

test('the grace period of a Service begins when it loses its endpoints', async (t) => {
  const { add, find, clock, client } = await aCluster(t);
  await add(aService('web'), anIngress('web'), aSlice('web'));
  clock.jump(2_000);
  const { object } = (await client.read('endpointslices.discovery.k8s.io', 'default/web'))!;
  await client.replace('endpointslices.discovery.k8s.io', { ...object, endpoints: [] });
  t.deepEqual(await find(/^Service/, 29_000), []);
  t.is((await find(/^Service/, 31_000)).length, 1);
});

test("a route that a node reports as failing is a problem until the node's report ends", async (t) => {
  const { add, find, setStatus, clock } = await aCluster(t);
  await add(
    { apiVersion: 'v1', kind: 'Node', metadata: { name: 'n' } },
    aService('web'),
    anIngress('web'),
    aSlice('web'),
  );
  await add(inDefault(aDeployment('idle', { replicas: 0 })), aService('idle'), anIngress('idle'));
  const report = (names: readonly string[]) => {
    const common = { url: 'http://a.example/', sinceMs: clock.now(), status: 503, symptom: 'refused' } as const;
    const routes = names.map((name) => ({
      ...common,
      source: `Ingress/default/${name}`,
      backend: `default/${name}:80`,
    }));
    const conditions = [
      { type: 'Ready', status: 'True' },
      { type: ROUTES_CONDITION, ...toRoutesCondition(routes) },
    ];
    return setStatus('nodes', 'n', { conditions });
  };
  await report(['web', 'idle', 'deleted']);
  const [problem = '', ...others] = await find(/^Route/);
  t.regex(
    problem,
    /^web RouteFailing: Most requests for http:\/\/a.example\/ get 503: .*nothing listens.* targetPort must/,
  );
  t.deepEqual(others, []);
  t.deepEqual(await find(/^Route/, 0, async ({ type }) => !type.startsWith('ingresses')), []);
  await report([]);
  t.deepEqual(await find(/^Route/), []);
});

test("an Ingress of another class is a problem until there is a sign of that class's controller", async (t) => {
  const { add, find, setStatus } = await aCluster(t);
  const causes = async () => (await find(/^IngressNotServed/)).map((text) => text.split('. ')[0]);
  await add(anIngress('own'), anIngress('web', 'traefik'));
  t.deepEqual(await causes(), ['web IngressNotServed: Nothing serves it: its IngressClass traefik does not exist']);
  await add(aClass('traefik', 'traefik.io/ingress-controller'));
  t.regex((await causes()).join(), /^web .* no controller of its IngressClass traefik seems to run$/);
  await add(inDefault(aPod('traefik')), inDefault(aPod('nginx')));
  for (const name of ['traefik', 'nginx']) await setStatus('pods', `default/${name}`, { phase: 'Running' });
  t.deepEqual(await causes(), []);
  await add(aClass('nginx', 'k8s.io/ingress-nginx'), anIngress('a', 'nginx'), anIngress('b', 'nginx'));
  t.is((await causes()).length, 2, 'a web server is no controller');
  await setStatus('ingresses.networking.k8s.io', 'default/a', { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } });
  t.deepEqual(await causes(), []);
});

test("a Gateway's route is a problem if no controller accepts it, or Troupe misses its backend", (t) => {
  const reasonsOf = (conditions?: object[], controllerName = INGRESS_PROXY_CONTROLLER, kind = 'Gateway') => {
    const metadata = { name: 'web', generation: 2, creationTimestamp: '2026-01-01T00:00:00Z' };
    const status = conditions && { parents: [{ controllerName, conditions }] };
    const route = { metadata, spec: { parentRefs: [{ kind }] }, status } as unknown as KubeObject;
    return findInGatewayRoute(route).map(({ reason }) => reason);
  };
  const is = (type: string, status: string, observedGeneration = 2) => ({ type, status, observedGeneration });
  t.deepEqual(reasonsOf(), ['RouteNotServed']);
  t.deepEqual(reasonsOf([is('Accepted', 'False')]), ['RouteNotServed']);
  t.deepEqual(reasonsOf([is('Accepted', 'True'), is('ResolvedRefs', 'False')]), ['RouteBackendMissing']);
  t.deepEqual(reasonsOf([is('Accepted', 'True'), is('ResolvedRefs', 'True')]), []);
  t.deepEqual(reasonsOf([is('Accepted', 'False', 1)]), [], 'the status is about an earlier version');
  t.deepEqual(reasonsOf([is('Accepted', 'False')], 'example.com/other'), []);
  t.deepEqual(reasonsOf(undefined, undefined, 'Service'), []);
});

test("a lost claim's problem tells a missing volume from one that is reserved for another claim", async (t) => {
  const { add, find, setStatus } = await aCluster(t);
  const [accessModes, storage] = [['ReadWriteOnce'], '1Gi'];
  for (const [name, holder] of [['gone'], ['imported', 'imported'], ['taken', 'other']] as const) {
    const spec = { accessModes, resources: { requests: { storage } }, volumeName: name };
    await add({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: named(name), spec });
    await setStatus('persistentvolumeclaims', `default/${name}`, { phase: 'Lost' });
    if (!holder) continue;
    const claimRef = { ...named(holder), uid: 'old' };
    const volume = { accessModes, capacity: { storage }, hostPath: { path: '/data' }, claimRef };
    await add({ apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name }, spec: volume });
  }
  const [gone = '', imported = '', taken = ''] = await find(/^VolumeFailed/);
  t.regex(gone, /no longer exists/);
  t.regex(imported, /exists, but is reserved for an earlier claim of this name.*remove the old UID/);
  t.regex(taken, /exists, but is bound to another claim/);
});
