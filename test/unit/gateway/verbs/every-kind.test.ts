import test from 'ava';
import type { KindDefinition } from '../../../../schemas/kinds/kind.js';
import { kinds } from '../../../../schemas/kind-registry.js';
import { apiVersionOf } from '../../../../schemas/meta/group-version.js';
import { ApiStage, AS_TABLE } from '../../../harness/stage/api-stage.js';
import { minimalObjects } from '../../../harness/fixtures/minimal-objects.js';

const MERGE = { 'content-type': 'application/merge-patch+json' };

const collectionOf = ({ group, version, plural, namespaced }: KindDefinition) =>
  `/${group ? `apis/${group}` : 'api'}/${version}/${namespaced ? 'namespaces/default/' : ''}${plural}`;

test('an object of each stored kind is created, listed as a table, given a status and deleted', async (t) => {
  const api = await ApiStage.start(t);
  const account = { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default' } };
  await api.request('POST', '/api/v1/namespaces/default/serviceaccounts', account);
  for (const kind of kinds.filter(({ stored, conversion }) => stored && !conversion)) {
    const minimal = minimalObjects[kind.type];
    if (!minimal) {
      t.fail(`test/harness/fixtures/minimal-objects.ts has no ${kind.type}`);
      continue;
    }
    const path = collectionOf(kind);
    const { name } = { name: 'x', ...minimal.metadata };
    const object = { apiVersion: apiVersionOf(kind), kind: kind.kind, ...minimal, metadata: { name } };
    const created = await api.request('POST', path, object);
    t.is(created.status, 201, `${kind.type}: ${created.body.message}`);
    t.is(created.body.metadata.name, name);

    const table = (await api.request('GET', `${path}?fieldSelector=metadata.name=${name}`, undefined, AS_TABLE)).body;
    t.is(table.rows.length, 1, kind.type);
    t.is(table.rows[0].cells.length, table.columnDefinitions.length, kind.type);
    t.false(table.rows[0].cells.includes(undefined), kind.type);

    if (kind.subresources.some(({ name }) => name === 'status')) {
      const { status } = minimal;
      t.truthy(status, `${kind.type} needs a status in test/harness/fixtures/minimal-objects.ts`);
      const patched = await api.request('PATCH', `${path}/${name}/status`, { status }, MERGE);
      t.is(patched.status, 200, `${kind.type}: ${patched.body.message}`);
      if (Object.keys(status as object).length > 0) t.like(patched.body.status, status as object, kind.type);
    }
    const deleted = await api.request('DELETE', `${path}/${name}`);
    t.is(deleted.status, 200, `${kind.type}: ${deleted.body.message}`);
  }
});

test('a HorizontalPodAutoscaler is one object in both of its versions', async (t) => {
  const api = await ApiStage.start(t);
  const path = (version: string) => `/apis/autoscaling/${version}/namespaces/default/horizontalpodautoscalers`;
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'x' };
  const spec = { scaleTargetRef, maxReplicas: 3, targetCPUUtilizationPercentage: 70 };
  const object = { apiVersion: 'autoscaling/v1', kind: 'HorizontalPodAutoscaler', metadata: { name: 'x' }, spec };
  const made = await api.ok('POST', path('v1'), object);
  t.deepEqual(made.spec, { ...spec, minReplicas: 1 });

  const newer = await api.ok('GET', `${path('v2')}/x`);
  t.deepEqual(newer.spec.metrics, [
    { type: 'Resource', resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: 70 } } },
  ]);
  t.is(newer.metadata.resourceVersion, made.metadata.resourceVersion);
  const patch = { spec: { targetCPUUtilizationPercentage: 50 } };
  await api.ok('PATCH', `${path('v1')}/x`, patch, MERGE);
  const { items } = await api.ok('GET', path('v2'));
  t.is(items[0].spec.metrics[0].resource.target.averageUtilization, 50);
  const table = (await api.request('GET', path('v1'), undefined, AS_TABLE)).body;
  t.deepEqual(table.rows[0].cells.slice(0, 6), ['x', 'Deployment/x', 'cpu: <unknown>/50%', '1', 3, 0]);
});

test('an object created by apply keeps the fields specific to its version', async (t) => {
  const api = await ApiStage.start(t);
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'x' };
  const spec = { scaleTargetRef, maxReplicas: 3, targetCPUUtilizationPercentage: 70 };
  const object = { apiVersion: 'autoscaling/v1', kind: 'HorizontalPodAutoscaler', metadata: { name: 'x' }, spec };
  const path = '/apis/autoscaling/v1/namespaces/default/horizontalpodautoscalers/x?fieldManager=helm';
  const made = await api.ok('PATCH', path, object, { 'content-type': 'application/apply-patch+yaml' });
  t.is(made.spec.targetCPUUtilizationPercentage, 70);
  const owned = made.metadata.managedFields[0].fieldsV1['f:spec'];
  t.deepEqual(Object.keys(owned).sort(), ['f:maxReplicas', 'f:scaleTargetRef', 'f:targetCPUUtilizationPercentage']);
});

test('deleting a Service or ServiceAccount returns the object, and deleting a ConfigMap a Status', async (t) => {
  const api = await ApiStage.start(t);
  for (const [plural, kind, answer] of [
    ['services', 'Service', 'Service'],
    ['serviceaccounts', 'ServiceAccount', 'ServiceAccount'],
    ['configmaps', 'ConfigMap', 'Status'],
  ] as const) {
    const path = `/api/v1/namespaces/default/${plural}`;
    const spec = kind === 'Service' ? { spec: { ports: [{ port: 80 }] } } : {};
    const made = await api.ok('POST', path, { apiVersion: 'v1', kind, metadata: { name: 'x' }, ...spec });
    const gone = await api.ok('DELETE', `${path}/x`);
    t.is(gone.kind, answer);
    t.is(gone.metadata.uid ?? gone.details.uid, made.metadata.uid);
    t.is((await api.request('GET', `${path}/x`)).status, 404);
  }
});

test('an Event without eventTime returns it as null', async (t) => {
  const api = await ApiStage.start(t);
  const involvedObject = { kind: 'Pod', namespace: 'default', name: 'web' };
  const event = { apiVersion: 'v1', kind: 'Event', metadata: { name: 'x' }, involvedObject, reason: 'Any', count: 1 };
  const made = await api.ok('POST', '/api/v1/namespaces/default/events', event);
  t.is(made.eventTime, null);
  const newer = '/apis/events.k8s.io/v1/namespaces/default/events/x';
  t.is((await api.ok('GET', newer)).eventTime, null);
  const merge = { 'content-type': 'application/merge-patch+json' };
  t.is((await api.ok('PATCH', newer, { metadata: { labels: { a: 'b' } } }, merge)).metadata.labels.a, 'b');
});
