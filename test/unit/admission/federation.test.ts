import test, { type ExecutionContext } from 'ava';
import type { Authorizer } from '../../../gateway/access/authorizer.js';
import { ApiStage } from '../../harness/stage/api-stage.js';

const PLACEMENTS = '/apis/troupe.dev/v1/namespaces/shop/placements';
const MERGE = { 'content-type': 'application/merge-patch+json' };
const labels = { 'troupe.dev/federated': 'true' };
const template = { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'web', image: 'web:1' }] } };

/** The user has every permission but those in `denied`, as `verb resource`. */
async function aHub(t: ExecutionContext) {
  const denied = new Set<string>();
  const authorize = ({ verb, resource }: { verb: string; resource: string }) => ({
    allowed: !denied.has(`${verb} ${resource}`),
  });
  const api = await ApiStage.start(t, {
    controllers: ['customresourcedefinition-names-controller'],
    isOffering: true,
    authorizer: { authorize } as unknown as Authorizer,
  });
  await api.ok('POST', '/api/v1/namespaces', { metadata: { name: 'shop', labels } });
  let isDefined = false;
  void api.ok('GET', PLACEMENTS).then(() => (isDefined = true));
  await api.until(() => isDefined);
  const place = (spec: object, path = PLACEMENTS) =>
    api.request('POST', `${path}?dryRun=All`, {
      apiVersion: 'troupe.dev/v1',
      kind: 'Placement',
      metadata: { name: 'all' },
      spec,
    });
  return { api, denied, place };
}

test('a namespace is federated from its creation or never, through any subresource', async (t) => {
  const { api } = await aHub(t);
  const fixed = /metadata.labels\[troupe.dev\/federated\]: Forbidden: can be set only when the namespace is created/;
  for (const subresource of ['', '/status']) {
    const patch = (name: string, value: string | null) =>
      api.ok(
        'PATCH',
        `/api/v1/namespaces/${name}${subresource}`,
        { metadata: { labels: { 'troupe.dev/federated': value } } },
        MERGE,
      );
    await t.throwsAsync(patch('default', 'true'), { message: fixed });
    await t.throwsAsync(patch('shop', null), { message: fixed });
  }
  const misspelled = { metadata: { name: 'other', labels: { 'troupe.dev/federated': 'yes' } } };
  await t.throwsAsync(api.ok('POST', '/api/v1/namespaces', misspelled), { message: /Unsupported value: "yes"/ });
});

test('only a user with the verb federate creates a federated namespace, widens it or sends cluster-scoped objects', async (t) => {
  const { api, denied, place } = await aHub(t);
  const permit = (value: string | null) =>
    api.request(
      'PATCH',
      '/api/v1/namespaces/shop',
      { metadata: { annotations: { 'troupe.dev/permitted-clusters': value } } },
      MERGE,
    );
  const clusterResources = [{ kind: 'ClusterRole', name: 'reader' }];
  t.is((await permit('env in (')).status, 422);
  t.is((await permit('env=test')).status, 200);
  t.is((await place({ clusterResources })).status, 201);
  denied.add('federate namespaces');
  t.is((await permit(null)).status, 403);
  t.is((await place({ clusterResources })).status, 403);
  t.is((await api.request('POST', '/api/v1/namespaces', { metadata: { name: 'mine', labels } })).status, 403);
  for (const metadata of [
    { name: 'troupe-federation' },
    { name: 'troupe-member-eu' },
    { generateName: 'troupe-member-' },
  ])
    t.is((await api.request('POST', '/api/v1/namespaces', { metadata })).status, 403);
  t.is(
    (await api.request('PATCH', '/api/v1/namespaces/shop', { metadata: { labels: { team: 'a' } } }, MERGE)).status,
    200,
  );
  t.is((await place({})).status, 201);
});

test('only a user with the verb federate writes an Allocation', async (t) => {
  const { api, denied } = await aHub(t);
  const spec = { type: 'deployments.apps', uid: '', placement: 'all', mode: 'Duplicate', clusters: [] };
  const allocation = { apiVersion: 'troupe.dev/v1', kind: 'Allocation', metadata: { name: 'deployment-web' }, spec };
  const create = () => api.request('POST', '/apis/troupe.dev/v1/namespaces/shop/allocations?dryRun=All', allocation);
  t.is((await create()).status, 201);
  denied.add('federate namespaces');
  t.is((await create()).status, 403);
});

test('a federated workload cannot be deleted without its pods', async (t) => {
  const { api } = await aHub(t);
  const web = { metadata: { name: 'web' }, spec: { selector: { matchLabels: { app: 'web' } }, template } };
  const remove = async (namespace: string, propagationPolicy: string) =>
    (await api.request('DELETE', `/apis/apps/v1/namespaces/${namespace}/statefulsets/web`, { propagationPolicy }))
      .status;
  for (const namespace of ['shop', 'default'])
    await api.ok('POST', `/apis/apps/v1/namespaces/${namespace}/statefulsets`, web);
  t.deepEqual(
    [await remove('shop', 'Orphan'), await remove('default', 'Orphan'), await remove('shop', 'Background')],
    [403, 200, 200],
  );
});

const CLAIM = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };

test('a federated claim can be orphaned only after its release', async (t) => {
  const { api } = await aHub(t);
  const claims = '/api/v1/namespaces/shop/persistentvolumeclaims';
  const orphan = () => api.ok('DELETE', `${claims}/data`, { propagationPolicy: 'Orphan' });
  await api.ok('POST', claims, { metadata: { name: 'data' }, spec: CLAIM });
  await t.throwsAsync(orphan(), { message: /troupe.dev\/release=true/ });
  await api.ok('PATCH', `${claims}/data`, { metadata: { annotations: { 'troupe.dev/release': 'true' } } }, MERGE);
  t.truthy((await orphan()).metadata.deletionTimestamp);
});

test('the deletion of a namespace neither overtakes a release, nor is it taken back by one', async (t) => {
  const { api } = await aHub(t);
  const shop = '/api/v1/namespaces/shop';
  const works = '/apis/multicluster.x-k8s.io/v1alpha1/namespaces/troupe-member-eu/works';
  const claims = `${shop}/persistentvolumeclaims`;
  const release = (name: string) =>
    api.ok('PATCH', `${claims}/${name}`, { metadata: { annotations: { 'troupe.dev/release': 'true' } } }, MERGE);
  await api.ok('POST', '/api/v1/namespaces', { metadata: { name: 'troupe-member-eu' } });
  await api.ok('POST', claims, { metadata: { name: 'late' }, spec: CLAIM });
  const claim = await api.ok('POST', claims, { metadata: { name: 'data' }, spec: CLAIM });
  const source = { type: 'persistentvolumeclaims', key: 'shop/data', uid: claim.metadata.uid };
  const spec = { source, workload: { manifests: [claim] } };
  let isDefined = false;
  void api.ok('GET', works).then(() => (isDefined = true));
  await api.until(() => isDefined);
  await api.ok('POST', works, {
    apiVersion: 'multicluster.x-k8s.io/v1alpha1',
    kind: 'Work',
    metadata: { name: 'data' },
    spec,
  });
  await release('data');
  await t.throwsAsync(api.ok('DELETE', shop), { message: /the release of PersistentVolumeClaim data has not been/ });
  await api.ok('PATCH', `${works}/data`, { spec: { tombstone: 'Orphan' } }, MERGE);
  await api.ok('DELETE', shop);
  await t.throwsAsync(release('late'), { message: /cannot take back the deletion/ });
});

test('a wrong label or annotation of sites and federations is refused with its path', async (t) => {
  const { api } = await aHub(t);
  await api.ok('POST', '/api/v1/namespaces', {
    metadata: { name: 'till', labels: { 'troupe.dev/federated': 'sites' } },
  });
  const pathIn = (namespace: string) => `/apis/apps/v1/namespaces/${namespace}/deployments`;
  const web = { metadata: { name: 'web' }, spec: { selector: { matchLabels: { app: 'web' } }, template } };
  for (const namespace of ['shop', 'till', 'default']) await api.ok('POST', pathIn(namespace), web);
  const cases = [
    ['till', 'labels', 'site', 'a', 422],
    ['till', 'annotations', 'hub-only', 'true', 422],
    ['till', 'annotations', 'release', 'true', 422],
    ['shop', 'annotations', 'hub-only', 'yes', 422],
    ['shop', 'annotations', 'adopt', 'True', 422],
    ['shop', 'annotations', 'member-scaled', 'no', 422],
    ['shop', 'annotations', 'fenced', 'true', 422],
    ['shop', 'labels', 'release', 'true', 422],
    ['default', 'labels', 'shared', 'yes', 422],
    ['default', 'labels', 'site', 'Shop_1', 422],
    ['default', 'annotations', 'site', 'a', 422],
    ['default', 'labels', 'site', 'a', 200],
    ['default', 'annotations', 'adopt', 'True', 200],
    ['shop', 'annotations', 'hub-only', 'true', 200],
  ] as const;
  for (const [namespace, field, name, value, code] of cases) {
    const metadata = { [field]: { [`troupe.dev/${name}`]: value } };
    const { status, body } = await api.request('PATCH', `${pathIn(namespace)}/web?dryRun=All`, { metadata }, MERGE);
    const path = code === 422 ? `metadata.${field}[troupe.dev/${name}]` : undefined;
    t.deepEqual([status, body.details?.causes?.[0]?.field], [code, path], `${name}=${value} in ${namespace}`);
  }
});

test('a CRD can name a pod template only with a simple path and a scale subresource', async (t) => {
  const { api } = await aHub(t);
  const define = async (path: string, subresources: object) => {
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
    const versions = [{ name: 'v1', served: true, storage: true, schema, subresources }];
    const { body } = await api.request('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions?dryRun=All', {
      metadata: { name: 'pools.example.com', annotations: { 'troupe.dev/pod-template-path': path } },
      spec: { group: 'example.com', scope: 'Namespaced', names: { kind: 'Pool', plural: 'pools' }, versions },
    });
    return body.message ?? 'accepted';
  };
  const scale = { specReplicasPath: '.spec.size', statusReplicasPath: '.status.size' };
  t.is(await define('.spec.template', { scale }), 'accepted');
  t.regex(await define('spec.template', { scale }), /must be a simple path/);
  t.regex(await define('.spec.template', {}), /scale subresource/);
});

test('an override needs the permission to patch its target', async (t) => {
  const { denied, place } = await aHub(t);
  denied.add('patch secrets');
  const { status, body } = await place({ overrides: [{ target: { kind: 'Secret' }, patch: { data: {} } }] });
  t.is(status, 403);
  t.regex(body.message, /needs the verb "patch" on secrets/);
});

test("a federated namespace gets no pods, and none of the hub's default classes", async (t) => {
  const { api } = await aHub(t);
  const pod = { metadata: { name: 'web' }, spec: template.spec };
  await t.throwsAsync(api.ok('POST', '/api/v1/namespaces/shop/pods', pod), { message: /runs no pods at the hub/ });
  const annotations = { 'storageclass.kubernetes.io/is-default-class': 'true' };
  await api.ok('POST', '/apis/storage.k8s.io/v1/storageclasses', {
    metadata: { name: 'hub', annotations },
    provisioner: 'a.b/c',
  });
  const claim = {
    metadata: { name: 'data' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
  };
  const classIn = async (name: string) =>
    (await api.ok('POST', `/api/v1/namespaces/${name}/persistentvolumeclaims`, claim)).spec.storageClassName;
  t.deepEqual([await classIn('shop'), await classIn('default')], [undefined, 'hub']);
});

test('an invalid Placement is refused with the path of the field', async (t) => {
  const { api, place } = await aHub(t);
  const web = { metadata: { name: 'web' }, spec: { selector: { matchLabels: { app: 'web' } }, template } };
  await api.ok('POST', '/apis/apps/v1/namespaces/shop/deployments', web);
  const override = (patch: object, kind = 'Deployment', name?: string) => ({
    overrides: [{ target: { kind, name }, patch }],
  });
  const container = (fields: object, name?: string) =>
    override({ spec: { template: { spec: { containers: [fields] } } } }, 'Deployment', name);
  const PATCH = 'spec.overrides[0].patch';
  const cases: readonly (readonly [spec: object, field: string])[] = [
    [container({ name: 'web', imagee: 'web:2' }, 'later'), `${PATCH}.spec.template.spec.containers[0].imagee`],
    [
      container({ name: 'web', imagePullPolicy: 'Sometimes' }),
      `${PATCH}.spec.template.spec.containers[0].imagePullPolicy`,
    ],
    [container({ name: 'misspelled', tty: true }), `${PATCH}.spec.template.spec.containers[0].image`],
    [container({ image: 'web:2' }), PATCH],
    [override({ data: { port: 80 } }, 'ConfigMap'), PATCH],
    [override({ metadata: { namespace: 'kube-system' } }), `${PATCH}.metadata.namespace`],
    [override({ $patch: 'replace' }), `${PATCH}.$patch`],
    [{ ...override({ spec: { replicas: 2 } }), replicas: 'Divide' }, `${PATCH}.spec.replicas`],
    [override({}, 'Deploymnet'), 'spec.overrides[0].target.kind'],
    [override({}, 'RoleBinding'), 'spec.overrides[0].target.kind'],
    [override({}, 'ClusterRole'), 'spec.overrides[0].target.kind'],
    [{ clusterResources: [{ kind: 'Secret', name: 'a' }] }, 'spec.clusterResources[0].kind'],
    [
      { clusters: { matchExpressions: [{ key: 'env', operator: 'Is' }] } },
      'spec.clusters.matchExpressions[0].operator',
    ],
    [{ failover: {} }, 'spec.failover'],
    [{ replicas: 'Divide', failover: { after: '5 minutes' } }, 'spec.failover.after'],
    [{ rollout: { maxUnavailable: '0%' } }, 'spec.rollout.maxUnavailable'],
    [{ rollout: { order: ['canary'] } }, 'spec.rollout.stagesBy'],
  ];
  for (const [spec, field] of cases) {
    const { status, body } = await place(spec);
    t.deepEqual([status, body.details?.causes?.[0]?.field], [422, field], body.message);
  }
  t.is((await place(container({ name: 'web', image: 'web:2' }))).status, 201);
  t.is((await place(container({ name: 'sidecar', $patch: 'delete' }, 'later'))).status, 201);
  t.regex(
    (await place({}, PLACEMENTS.replace('shop', 'default'))).body.message,
    /created with the label troupe.dev\/federated=true/,
  );
});
