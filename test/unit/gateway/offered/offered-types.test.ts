import test, { type ExecutionContext } from 'ava';
import { gatewayApiDefinitions } from '../../../../gateway/offered/gateway-api-definitions.js';
import { gatewayApiNames } from '../../../../gateway/offered/gateway-api-names.js';
import { serviceDefinitions } from '../../../../schemas/federation/service-definitions.js';
import { alertReceiverDefinition } from '../../../../schemas/monitoring/alert-receiver.js';
import { ApiStage } from '../../../harness/stage/api-stage.js';

const DEFINITIONS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
/** Bypasses the installation of bundles. */
const STORED = `${DEFINITIONS}?storedOnly=true`;
const GROUP = '/apis/gateway.networking.k8s.io/v1';

const started = (t: ExecutionContext) =>
  ApiStage.start(t, { controllers: ['customresourcedefinition-names-controller'], isOffering: true });

const definitionsIn = async (api: ApiStage): Promise<string[]> =>
  (await api.ok('GET', STORED)).items.map(({ metadata }: { metadata: { name: string } }) => metadata.name);

/** Drives the control plane until a pending request completes, and returns its result. */
async function late<T>(api: ApiStage, asked: Promise<T>): Promise<T> {
  let isOver = false;
  void asked.finally(() => (isOver = true)).catch(() => undefined);
  await api.until(() => isOver);
  return asked;
}

test('the Gateway API names in discovery match the bundled CRDs', (t) => {
  const shown = gatewayApiDefinitions().map(
    ({ metadata: { name, labels }, spec: { group, names, scope, versions } }) => {
      const served = versions.filter((one) => one.served);
      const short = served.map((one) => [one.name, [one.storage, one.subresources?.status !== undefined]]);
      return { name, labels, group, names, scope, versions: Object.fromEntries(short) };
    },
  );
  const named = gatewayApiNames.map(({ metadata: { name, labels }, spec: { group, names, scope, versions } }) => {
    const short = versions.map((one) => [one.name, [one.storage, one.subresources !== undefined]]);
    return { name, labels, group, names, scope, versions: Object.fromEntries(short) };
  });
  t.deepEqual(named, shown);
});

test('creating a route in a new cluster installs the Gateway API CRDs on demand', async (t) => {
  const api = await started(t);
  const { resources } = await api.ok('GET', GROUP);
  t.true(resources.some(({ name }: { name: string }) => name === 'httproutes/status'));
  const { paths } = await api.ok('GET', '/openapi/v3');
  t.truthy(paths['apis/gateway.networking.k8s.io/v1']);
  t.deepEqual(await definitionsIn(api), [], 'discovery installs no CRDs');
  const route = {
    apiVersion: 'gateway.networking.k8s.io/v1',
    kind: 'HTTPRoute',
    metadata: { name: 'web' },
    spec: { rules: [{ backendRefs: [{ name: 'web', port: 80 }] }] },
  };
  const path = `${GROUP}/namespaces/default/httproutes`;
  const [made, listed] = await late(
    api,
    Promise.all([api.ok('POST', path, route), api.request('GET', `${GROUP}/gateways`)]),
  );
  t.deepEqual(made.spec.rules[0].matches, [{ path: { type: 'PathPrefix', value: '/' } }]);
  t.is(listed.status, 200);
  t.is((await definitionsIn(api)).length, 10);
  t.is((await api.request('GET', `${GROUP}/namespaces/default/nothing`)).status, 404);
});

test('a bundled type stays in discovery while its CRD is not established yet', async (t) => {
  const api = await ApiStage.start(t, { controllers: [], isOffering: true });
  const before = await api.ok('GET', GROUP);
  for (const definition of gatewayApiDefinitions().filter(({ spec }) => spec.names.kind === 'Gateway'))
    await api.ok('POST', STORED, definition);
  await api.until(() => api.stage.controlPlane.kinds.customType('gateways.gateway.networking.k8s.io') !== undefined);
  t.deepEqual(await api.ok('GET', GROUP), before);
});

test('bundled Gateway API CRDs are not installed if the user has installed their own', async (t) => {
  const api = await started(t);
  const gateways = gatewayApiDefinitions().find(({ spec }) => spec.names.kind === 'Gateway')!;
  const annotations = { ...gateways.metadata.annotations, 'gateway.networking.k8s.io/channel': 'experimental' };
  await api.ok('POST', STORED, { ...gateways, metadata: { ...gateways.metadata, annotations } });
  await api.until(async () => (await api.request('GET', `${GROUP}/gateways`)).status === 200);
  t.is((await api.request('GET', `${GROUP}/httproutes`)).status, 404);
  t.deepEqual(await definitionsIn(api), ['gateways.gateway.networking.k8s.io']);
});

test('the first request for Sites installs only the CRDs of their group, and their schema sets defaults and bounds', async (t) => {
  const api = await started(t);
  const post = (name: string, spec?: object) =>
    api.request('POST', '/apis/troupe.dev/v1/sites', {
      apiVersion: 'troupe.dev/v1',
      kind: 'Site',
      metadata: { name },
      spec,
    });
  t.true((await api.ok('GET', '/apis/troupe.dev/v1')).resources.some(({ name }: { name: string }) => name === 'sites'));
  t.deepEqual(await definitionsIn(api), []);
  t.is((await late(api, post('shop'))).status, 201);
  const installed = [
    'alertreceivers',
    'allocations',
    'logsinks',
    'manifestfiles',
    'placements',
    'prometheusmetrics',
    'sites',
  ].map((name) => `${name}.troupe.dev`);
  t.deepEqual(await definitionsIn(api), installed);
  const { spec } = await api.ok('GET', '/apis/troupe.dev/v1/sites/shop');
  t.deepEqual(spec.disconnection, { policy: 'Keep', afterSeconds: 300 });
  for (const disconnection of [{ policy: 'keep' }, { afterSeconds: 29 }, { afterSeconds: 604_801 }])
    t.is((await post('other', { disconnection })).status, 422);
  t.is((await post('x'.repeat(64))).status, 422, 'the name must fit in a label');
});

test("the first request for ServiceExports installs only their two CRDs, and a user's own may replace an unused one", async (t) => {
  const api = await started(t);
  const exports = '/apis/multicluster.x-k8s.io/v1beta1/serviceexports';
  t.is((await late(api, api.request('GET', exports))).status, 200);
  t.deepEqual(await definitionsIn(api), [
    'serviceexports.multicluster.x-k8s.io',
    'serviceimports.multicluster.x-k8s.io',
  ]);
  const own = {
    ...serviceDefinitions[0],
    metadata: { name: serviceDefinitions[0]!.metadata.name, labels: { from: 'user' } },
  };
  t.is((await late(api, api.ok('POST', DEFINITIONS, own))).metadata.labels.from, 'user');
});

test("one of Troupe's CRDs that an earlier version stored gets the new fields", async (t) => {
  const api = await started(t);
  const earlier = JSON.parse(JSON.stringify(alertReceiverDefinition));
  const statusOf = (crd: typeof earlier) => crd.spec.versions[0].schema.openAPIV3Schema.properties.status.properties;
  earlier.metadata = { name: earlier.metadata.name };
  delete statusOf(earlier).unposted;
  t.falsy(statusOf(await api.ok('POST', STORED, earlier)).unposted);
  await late(api, api.ok('GET', '/apis/troupe.dev/v1/alertreceivers'));
  t.truthy(statusOf(await api.ok('GET', `${DEFINITIONS}/${earlier.metadata.name}`)).unposted);
});
