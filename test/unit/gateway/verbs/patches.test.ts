import test from 'ava';
import { minimalObjects } from '../../../harness/fixtures/minimal-objects.js';
import { ApiStage } from '../../../harness/stage/api-stage.js';

const MERGE = { 'content-type': 'application/merge-patch+json' };
const JSON_PATCH = { 'content-type': 'application/json-patch+json' };
const APPLY = { 'content-type': 'application/apply-patch+yaml' };
const WEB = '/apis/apps/v1/namespaces/default/deployments/web';

async function withWeb(t: Parameters<typeof ApiStage.start>[0]): Promise<ApiStage> {
  const api = await ApiStage.start(t);
  const { spec } = minimalObjects['deployments.apps']!;
  const web = { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec: { ...spec!, replicas: 3 } };
  await api.ok('POST', WEB.replace('/web', ''), web);
  return api;
}

test('an apply to an existing object may omit its name', async (t) => {
  const api = await withWeb(t);
  const status = { apiVersion: 'apps/v1', kind: 'Deployment', status: { replicas: 2 } };
  t.is((await api.ok('PATCH', `${WEB}/status?fieldManager=a&force=true`, status, APPLY)).status.replicas, 2);
  const scale = { apiVersion: 'autoscaling/v1', kind: 'Scale', spec: { replicas: 4 } };
  t.is((await api.ok('PATCH', `${WEB}/scale?fieldManager=a&force=true`, scale, APPLY)).spec.replicas, 4);
  const other = await api.request('PATCH', `${WEB}?fieldManager=a`, { ...status, metadata: { name: 'x' } }, APPLY);
  t.is(other.body.message, 'the name of the object (x) does not match the name on the URL (web)');
});

test('a scale patch requires valid replicas, and a matching UID, resourceVersion and name', async (t) => {
  const api = await withWeb(t);
  const scaled = (replicas: unknown, metadata = {}) =>
    api.request('PATCH', `${WEB}/scale`, { metadata, spec: { replicas } }, MERGE);
  for (const replicas of ['3', 'abc', 2.5, -1]) t.is((await scaled(replicas)).status, 422, String(replicas));
  t.is((await scaled(5, { resourceVersion: '1' })).status, 409);
  t.is((await scaled(5, { uid: 'other' })).status, 409);
  t.is((await scaled(5, { name: 'other' })).status, 400);
  t.is((await api.ok('GET', WEB)).spec.replicas, 3);
  const { resourceVersion } = (await api.ok('GET', WEB)).metadata;
  t.is((await scaled(5, { resourceVersion })).body.spec.replicas, 5);
  const byTest = [
    { op: 'test', path: '/spec/replicas', value: 5 },
    { op: 'replace', path: '/spec/replicas', value: 6 },
  ];
  t.is((await api.ok('PATCH', `${WEB}/scale`, byTest, JSON_PATCH)).spec.replicas, 6);
  t.is((await api.request('PATCH', `${WEB}/scale`, byTest, JSON_PATCH)).status, 422);
});

test('a JSON patch sees absent finalizers as null, even after an earlier update', async (t) => {
  const api = await withWeb(t);
  await api.ok('PATCH', `${WEB}/status`, { status: { replicas: 1 } }, MERGE);
  const finalizers = ['example.com/f'];
  const first = [
    { op: 'test', path: '/metadata/finalizers', value: null },
    { op: 'add', path: '/metadata/finalizers', value: finalizers },
  ];
  t.deepEqual((await api.ok('PATCH', WEB, first, JSON_PATCH)).metadata.finalizers, finalizers);
  t.is((await api.request('PATCH', WEB, first, JSON_PATCH)).status, 422);
});

test('an apply that creates an object rejects mistyped values, which would make the type unreadable', async (t) => {
  const api = await ApiStage.start(t);
  const core = (kind: string, more: object) => ['/api/v1', 'v1', kind, more] as const;
  const wrong = [
    [
      '/apis/apps/v1',
      'apps/v1',
      'Deployment',
      { spec: { ...minimalObjects['deployments.apps']!.spec!, replicas: 0.5 } },
    ],
    core('Secret', { data: { a: '!!notb64' } }),
    core('ConfigMap', { binaryData: { a: '!!' } }),
    ['/apis/policy/v1', 'policy/v1', 'PodDisruptionBudget', { spec: { minAvailable: 1.5 } }],
    ['/apis/coordination.k8s.io/v1', 'coordination.k8s.io/v1', 'Lease', { spec: { renewTime: 'yesterday' } }],
    core('ResourceQuota', { spec: { hard: { cpu: 'zz' } } }),
  ] as const;
  for (const [root, apiVersion, kind, more] of wrong) {
    const path = `${root}/namespaces/default/${kind.toLowerCase()}s/x`;
    const object = { apiVersion, kind, metadata: { name: 'x' }, ...more };
    const { status, body } = await api.request('PATCH', `${path}?fieldManager=me`, object, APPLY);
    t.is(status, 422, `${kind}: ${body.message}`);
    t.is((await api.request('GET', path)).status, 404, kind);
  }
});
