import test from 'ava';
import type { PodBinder } from '../../../../gateway/pod-ports.js';
import { ApiStage, AS_TABLE } from '../../../harness/stage/api-stage.js';
import { minimalObjects } from '../../../harness/fixtures/minimal-objects.js';

test('ComponentStatuses report healthy components, with a deprecation warning', async (t) => {
  const api = await ApiStage.start(t);
  const { body, headers } = await api.request('GET', '/api/v1/componentstatuses', undefined, AS_TABLE);
  t.deepEqual(
    body.rows.map(({ cells }: { cells: unknown }) => cells),
    ['controller-manager', 'scheduler', 'etcd-0'].map((name) => [name, 'Healthy', 'ok', '']),
  );
  t.deepEqual(headers['warning'], ['299 - "v1 ComponentStatus is deprecated in v1.19+"']);
  const one = await api.request('GET', '/api/v1/componentstatuses/scheduler');
  t.deepEqual(one.body.conditions, [{ type: 'Healthy', status: 'True', message: 'ok' }]);
  t.is((await api.request('GET', '/api/v1/componentstatuses/odd')).status, 404);
  t.is((await api.request('GET', '/api/v1/componentstatuses?watch=1')).status, 405);
  t.is((await api.request('GET', '/api/v1/componentstatuses?fieldSelector=metadata.name=etcd-0')).body.items.length, 1);
});

/** Sets up a pod that can be bound, and records the bindings. */
async function withPod(t: Parameters<typeof ApiStage.start>[0]) {
  const bound: string[] = [];
  const podBinder: PodBinder = {
    bind: async ({ key, uid }, node, binding) => {
      bound.push(`${key} → ${node}`);
      const bind = { uid, node, guards: [], ...binding, isAdmitted: true };
      await api.stage.controlPlane.clientFor('bidder').bind(key, bind);
    },
  };
  const api: ApiStage = await ApiStage.start(t, { podBinder });
  const account = { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default' } };
  await api.ok('POST', '/api/v1/namespaces/default/serviceaccounts', account);
  const pod = { apiVersion: 'v1', kind: 'Pod', ...minimalObjects['pods'], metadata: { name: 'x' } };
  const { metadata } = await api.ok('POST', PODS, pod);
  return { api, bound, metadata };
}

const PODS = '/api/v1/namespaces/default/pods';
const aBinding = (metadata: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Binding',
  metadata: { name: 'x', ...metadata },
  target: { kind: 'Node', name: 'n' },
});

test('a Binding identifies its pod by name, even if the path does not', async (t) => {
  const { api, bound } = await withPod(t);
  t.is((await api.request('POST', '/api/v1/namespaces/default/bindings', aBinding())).status, 201);
  t.is((await api.request('POST', `${PODS}/x/binding`, aBinding())).status, 201);
  t.deepEqual(bound, ['default/x → n', 'default/x → n']);
  const unknown = aBinding({ name: 'y' });
  t.is((await api.request('POST', '/api/v1/namespaces/default/bindings', unknown)).status, 404);
});

test('a Binding with a stale UID or resourceVersion is rejected', async (t) => {
  const { api, bound, metadata } = await withPod(t);
  const { uid, resourceVersion } = metadata;
  const refused = await api.request('POST', `${PODS}/x/binding`, aBinding({ uid: 'former' }));
  const why = `Precondition failed: UID in precondition: former, UID in object meta: ${uid}`;
  t.is(refused.status, 409);
  t.is(refused.body.message, `Operation cannot be fulfilled on pods "x": ${why}`);
  t.is((await api.request('POST', `${PODS}/x/binding`, aBinding({ resourceVersion: '1' }))).status, 409);
  t.deepEqual(bound, []);
  t.is((await api.request('POST', `${PODS}/x/binding`, aBinding({ uid, resourceVersion }))).status, 201);
  t.deepEqual(bound, ['default/x → n']);
});

test('the annotations of a Binding are copied to the pod, except in a dry run', async (t) => {
  const { api } = await withPod(t);
  const annotations = { 'example.com/device': '3' };
  await api.ok('POST', `${PODS}/x/binding?dryRun=All`, aBinding({ annotations }));
  t.is((await api.ok('GET', `${PODS}/x`)).metadata.annotations, undefined);
  await api.ok('POST', `${PODS}/x/binding`, aBinding({ annotations }));
  t.deepEqual((await api.ok('GET', `${PODS}/x`)).metadata.annotations, annotations);
});
