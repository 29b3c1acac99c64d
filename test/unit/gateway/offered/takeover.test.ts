import test, { type ExecutionContext } from 'ava';
import { ApiStage } from '../../../harness/stage/api-stage.js';

const DEFINITIONS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const GROUP = 'gateway.networking.k8s.io';
const ROUTES = `${DEFINITIONS}/tcproutes.${GROUP}`;
const BUNDLE = `${GROUP}/bundle-version`;
const APPLY = { 'content-type': 'application/apply-patch+yaml' };
const HELM = { 'user-agent': 'Helm/4.2.0' };

/** A cluster in which a read has created the bundled CRDs. */
async function afterRead(t: ExecutionContext): Promise<ApiStage> {
  const api = await ApiStage.start(t, { controllers: ['customresourcedefinition-names-controller'], isOffering: true });
  let isRead = false;
  void api.ok('GET', `/apis/${GROUP}/v1/gateways`).finally(() => (isRead = true));
  await api.until(() => isRead);
  return api;
}

const aRelease = (bundle: string, version = 'v1') => ({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: {
    name: `tcproutes.${GROUP}`,
    annotations: { 'api-approved.kubernetes.io': 'https://example.test/approved', [BUNDLE]: bundle },
  },
  spec: {
    group: GROUP,
    scope: 'Namespaced',
    names: { kind: 'TCPRoute', plural: 'tcproutes' },
    versions: [
      {
        name: version,
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
      },
    ],
  },
});

test('a server-side apply replaces a bundled CRD, release after release, but still conflicts with other users', async (t) => {
  const api = await afterRead(t);
  const apply = (manager: string, release: object) =>
    api.request('PATCH', `${ROUTES}?fieldManager=${manager}`, release, APPLY);
  for (const release of [aRelease('v1.6.3', 'v1alpha2'), aRelease('v1.99.0', 'v1alpha2')])
    t.like(await apply('helm', release), {
      status: 200,
      body: { metadata: { annotations: release.metadata.annotations }, status: { storedVersions: ['v1alpha2'] } },
    });
  const { status, body } = await apply('argocd', aRelease('v2.0.0', 'v1alpha2'));
  t.is(status, 409);
  t.regex(body.message, /conflict with "helm"/);
});

test('an unused bundled CRD is absent for Helm, and can be created once', async (t) => {
  const api = await afterRead(t);
  t.is((await api.request('GET', ROUTES, undefined, HELM)).status, 404);
  t.is((await api.request('POST', `${DEFINITIONS}?dryRun=All`, aRelease('v1.2.0', 'v1alpha2'), HELM)).status, 201);
  t.is((await api.ok('GET', ROUTES)).metadata.annotations[BUNDLE], 'v1.6.3');
  const { status, body } = await api.request('POST', DEFINITIONS, aRelease('v1.2.0', 'v1alpha2'), HELM);
  t.is(status, 201);
  t.deepEqual(body.status.storedVersions, ['v1alpha2']);
  t.deepEqual(
    body.metadata.managedFields.map(({ manager }: { manager: string }) => manager),
    ['Helm'],
  );
  t.is((await api.ok('GET', ROUTES, undefined, HELM)).metadata.annotations[BUNDLE], 'v1.2.0');
  t.is((await api.request('POST', DEFINITIONS, aRelease('v1.3.0', 'v1alpha2'))).body.reason, 'AlreadyExists');
  await api.until(async () => (await api.request('GET', `/apis/${GROUP}/v1alpha2/tcproutes`)).status === 200);
});

test('a bundled CRD that holds objects is not replaced by a create, and keeps its storage version', async (t) => {
  const api = await afterRead(t);
  const spec = { rules: [{ backendRefs: [{ name: 'db', port: 5432 }] }] };
  const routes = `/apis/${GROUP}/v1/namespaces/default/tcproutes`;
  await api.ok('POST', routes, { apiVersion: `${GROUP}/v1`, kind: 'TCPRoute', metadata: { name: 'db' }, spec });
  t.is((await api.request('GET', ROUTES, undefined, HELM)).status, 200);
  t.is((await api.request('POST', DEFINITIONS, aRelease('v1.99.0'))).body.reason, 'AlreadyExists');
  const apply = (release: object) => api.request('PATCH', `${ROUTES}?fieldManager=helm`, release, APPLY);
  t.regex((await apply(aRelease('v1.2.0', 'v1alpha2'))).body.message, /status\.storedVersions/);
  t.is((await apply(aRelease('v1.99.0'))).status, 200);
  t.is((await api.ok('GET', `${routes}/db`)).metadata.name, 'db');
});
