import test from 'ava';
import { ObjectLookup } from '../../../../runtime/writes/object-lookup.js';
import { priorityPlugin } from '../../../../admission/plugins/priority.js';
import { admission as limits } from '../../../../schemas/limits.js';
import { ApiStage } from '../../../harness/stage/api-stage.js';
import { FakeCache } from '../../../harness/stage/gateway-fakes.js';

const aPod = (name: string, spec: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name },
  spec: { containers: [{ name: 'c', image: 'app:1' }], ...spec },
});
const PODS = '/api/v1/namespaces/quick/pods';

/** Starts an API server and creates a new namespace. */
async function started(t: Parameters<typeof ApiStage.start>[0], controllers: readonly string[]): Promise<ApiStage> {
  const api = await ApiStage.start(t, { controllers });
  await api.ok('POST', '/api/v1/namespaces', { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'quick' } });
  return api;
}

/** Sends a request without waiting. The returned object is filled in when the response arrives. */
function asked(api: ApiStage, method: string, target: string, body: object) {
  const state: { status?: number; body?: any } = {};
  void api.request(method, target, body).then((answer) => Object.assign(state, answer));
  return state;
}

test('a pod created right after its namespace waits for the default service account', async (t) => {
  const api = await started(t, ['service-account-controller']);
  const pods = ['a', 'b'].map((name) => asked(api, 'POST', PODS, aPod(name)));
  const startedMs = api.stage.clock.monotonic();
  await api.until(() => pods.every(({ status }) => status !== undefined));
  t.deepEqual(
    pods.map(({ status, body }) => [status, body.spec.serviceAccountName]),
    [
      [201, 'default'],
      [201, 'default'],
    ],
  );
  t.true(
    api.stage.clock.monotonic() - startedMs < limits.defaultAccountMs,
    'the wait ended when the service account appeared, not at the timeout',
  );
});

test('a pod waits for the default service account until a timeout, and not at all for another one', async (t) => {
  const api = await started(t, []);
  const robot = await api.request('POST', PODS, aPod('r', { serviceAccountName: 'robot' }));
  const why = (name: string) =>
    `error looking up service account quick/${name}: serviceaccount ${JSON.stringify(name)} not found`;
  t.deepEqual([robot.status, robot.body.message], [403, `pods "r" is forbidden: ${why('robot')}`]);
  const unnamed = { ...aPod(''), metadata: { generateName: 'web-' } };
  const ofSet = await api.request('POST', PODS, { ...unnamed, spec: { ...unnamed.spec, serviceAccountName: 'robot' } });
  t.is(ofSet.body.message, `pods "web-" is forbidden: ${why('robot')}`);
  const pod = asked(api, 'POST', PODS, aPod('p'));
  await api.stage.clock.advance(limits.defaultAccountMs - 1);
  t.is(pod.status, undefined);
  await api.stage.clock.advance(1);
  t.deepEqual([pod.status, pod.body?.message], [403, `pods "p" is forbidden: ${why('default')}`]);
});

test('an update that removes the default tolerations gets them back, without duplicates otherwise', async (t) => {
  const api = await started(t, ['service-account-controller']);
  const created = asked(api, 'POST', PODS, aPod('p'));
  await api.until(() => created.status === 201);
  const tolerations = ['node.kubernetes.io/not-ready', 'node.kubernetes.io/unreachable'].map((key) => ({
    key,
    operator: 'Exists',
    effect: 'NoExecute',
    tolerationSeconds: 300,
  }));
  const pod = created.body;
  t.deepEqual(pod.spec.tolerations, tolerations);
  const own = { key: 'gpu', operator: 'Exists' };
  const replaced = await api.ok('PUT', `${PODS}/p`, { ...pod, spec: { ...pod.spec, tolerations: [own] } });
  t.deepEqual(replaced.spec.tolerations, [own, ...tolerations]);
  const merge = { 'content-type': 'application/merge-patch+json' };
  const longer = tolerations.map((one) => ({ ...one, tolerationSeconds: 600 }));
  const patched = await api.ok('PATCH', `${PODS}/p`, { spec: { tolerations: [own, ...longer] } }, merge);
  t.deepEqual(patched.spec.tolerations, [own, ...longer]);
});

test('a just-created PriorityClass is found even if the cache does not have it yet', async (t) => {
  const cache = new FakeCache();
  const metadata = { name: 'high', uid: 'u', resourceVersion: '1', creationTimestamp: '' };
  cache.fresh = async () => {
    if (cache.size === 0) cache.put({ apiVersion: 'scheduling.k8s.io/v1', kind: 'PriorityClass', metadata, value: 7 });
  };
  const caches: any = { loaded: () => cache, of: async () => cache };
  const plugIn = priorityPlugin(new ObjectLookup(caches));
  const object: any = aPod('p', { priorityClassName: 'high' });
  await plugIn.change!({ object, operation: 'CREATE' } as any, 1);
  t.is(object.spec.priority, 7);
});

test('only one PriorityClass may be the default, and an update that omits the priority keeps it', async (t) => {
  const api = await started(t, ['service-account-controller']);
  const classes = '/apis/scheduling.k8s.io/v1/priorityclasses';
  const aClass = (name: string, globalDefault = true) => ({ metadata: { name }, value: 7, globalDefault });
  await api.ok('POST', classes, aClass('usual'));
  const why =
    '403 priorityclasses.scheduling.k8s.io "more" is forbidden: PriorityClass usual is already marked as default. Only one default can exist';
  await t.throwsAsync(api.ok('POST', classes, aClass('more')), { message: why });
  await api.ok('POST', classes, aClass('more', false));
  const merge = { 'content-type': 'application/merge-patch+json' };
  await t.throwsAsync(api.ok('PATCH', `${classes}/more`, { globalDefault: true }, merge), { message: why });
  await api.ok('PATCH', `${classes}/usual`, { description: 'for all' }, merge);

  const created = asked(api, 'POST', PODS, aPod('p'));
  await api.until(() => created.status === 201);
  const { priority, preemptionPolicy, ...spec } = created.body.spec;
  t.deepEqual([priority, preemptionPolicy], [7, 'PreemptLowerPriority']);
  const replaced = await api.ok('PUT', `${PODS}/p`, { ...created.body, spec });
  t.like(replaced.spec, { priority, preemptionPolicy });
});
