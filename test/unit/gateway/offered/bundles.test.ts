import { isDeepStrictEqual } from 'node:util';
import test, { type ExecutionContext } from 'ava';
import { servedVersions } from '../../../../gateway/aggregation/served-versions.js';
import { BUNDLE_NAMES, unknownKindMessage } from '../../../../schemas/custom/crd-bundles.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { applyBundleSwitches } from '../../../../server/api/bundle-switches.js';
import { bundles } from '../../../../server/api/served-extensions.js';
import { ApiStage } from '../../../harness/stage/api-stage.js';

const CRDS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const STORED = `${CRDS}?storedOnly=true`;
const EXPORT_CRD = `${CRDS}/serviceexports.multicluster.x-k8s.io`;
const EXPORTS = '/apis/multicluster.x-k8s.io/v1beta1/namespaces/default/serviceexports';
const CONTROLLERS = ['customresourcedefinition-names-controller', 'customresourcedefinition-finalizer'];

async function start(t: ExecutionContext, controllers = CONTROLLERS) {
  const api = await ApiStage.start(t, { controllers, isOffering: true });
  const drive = async <T>(pending: Promise<T>): Promise<T> => {
    let isOver = false;
    pending.finally(() => (isOver = true)).catch(() => {});
    await api.until(() => isOver);
    return pending;
  };
  const { deps } = api.core.server;
  const { store } = api.stage;
  return {
    api,
    send: (method: string, target: string, body?: object) => drive(api.request(method, target, body)),
    names: async (target: string): Promise<string[]> =>
      (await drive(api.ok('GET', target))).items.map(({ metadata }: KubeObject) => metadata.name),
    disable: async (names: readonly string[], isSoleWriter = true) =>
      t.teardown(await drive(applyBundleSwitches({ ...deps, offered: deps.offered!, store, isSoleWriter }, names))),
  };
}

test('each bundle has its own switch', (t) => {
  t.deepEqual(bundles.map(({ name }) => name).sort(), [...BUNDLE_NAMES]);
});

test("a client's error for a missing kind names the kind's bundle", (t) => {
  for (const { name, names } of bundles)
    for (const { spec } of names)
      t.true(unknownKindMessage(`${spec.group}/v1`, spec.names.kind).includes(`bundle ${name} is`));
  t.is(unknownKindMessage('toys.test/v1', 'Toy'), 'no matches for kind "Toy" in version "toys.test/v1"');
});

test('the first list of CRDs has all bundles, and changes neither discovery nor OpenAPI', async (t) => {
  const { api, names } = await start(t);
  const groups = bundles.map(({ names: [first] }) => `/apis/${first!.spec.group}/${first!.spec.versions[0]!.name}`);
  const describe = () => Promise.all(['/apis', '/openapi/v2', ...groups].map((path) => api.ok('GET', path)));
  const before = await describe();
  t.deepEqual(await names(STORED), []);
  t.deepEqual(await names(CRDS), bundles.flatMap((bundle) => bundle.names.map(({ metadata }) => metadata.name)).sort());
  t.true(isDeepStrictEqual(await describe(), before)); // A diff of megabytes would take minutes.
});

test('a request installs only the bundles that it selects, and Helm installs none', async (t) => {
  const { api, send, names } = await start(t);
  await names(`${CRDS}?labelSelector=app`);
  await send('GET', `${CRDS}/toys.example.test`);
  t.is((await api.request('GET', EXPORT_CRD, undefined, { 'user-agent': 'Helm/4.2.0' })).status, 404);
  t.deepEqual(await names(STORED), []);
  t.is((await names(`${CRDS}?fieldSelector=metadata.name=works.multicluster.x-k8s.io`)).length, 1);
  t.is((await names(STORED)).length, 2);
});

test('a client that collides with a bundle is told the switch', async (t) => {
  const { send } = await start(t);
  const found = await send('GET', EXPORT_CRD);
  t.is(found.status, 200);
  t.regex(String(found.headers['warning']), /--disable-crd-bundles multicluster-services/);
  for (const [name, status] of Object.entries({ helm: 409, multicluster: 201 })) {
    const [definition] = bundles.find((bundle) => bundle.name === name)!.names;
    const created = await send('POST', CRDS, { ...definition, metadata: { name: definition!.metadata.name } });
    t.is(created.status, status);
    t.true(String(created.headers['warning']).includes(`--disable-crd-bundles ${name}`));
  }
});

test('CRDs can be read while no controller establishes them', async (t) => {
  const { send } = await start(t, []);
  t.is((await send('GET', EXPORT_CRD)).status, 200);
});

test('a client that waits for the deletion of a bundled CRD sees it, and the CRD returns later', async (t) => {
  const { api, send, names } = await start(t);
  await send('DELETE', EXPORT_CRD);
  await api.until(async () => (await names(STORED)).length === 1);
  t.is((await send('GET', EXPORT_CRD)).status, 404);
  await api.stage.clock.advance(30_000);
  t.is((await send('GET', EXPORT_CRD)).status, 200);
});

test('a disabled bundle is absent everywhere, even if it was read before', async (t) => {
  const { api, send, names, disable } = await start(t);
  await names(EXPORTS);
  await disable(BUNDLE_NAMES);
  await api.until(async () => (await names(CRDS)).length === 0);
  for (const path of ['/apis', '/openapi/v2', '/openapi/v3'])
    t.false(
      /(multicluster\.x-k8s\.io|gateway\.networking\.k8s\.io|troupe\.dev)\/v1/.test(
        JSON.stringify(await api.ok('GET', path)),
      ),
      path,
    );
  t.regex((await send('GET', EXPORTS)).body.message, /--disable-crd-bundles disables the bundle multicluster-services/);
});

test('disabling a bundle deletes nothing if it has an object, or if another gateway could create one', async (t) => {
  const { api, send, names, disable } = await start(t);
  await names(EXPORTS);
  await disable(BUNDLE_NAMES, false);
  const object = { apiVersion: 'multicluster.x-k8s.io/v1beta1', kind: 'ServiceExport', metadata: { name: 'web' } };
  t.is((await send('POST', EXPORTS, object)).status, 201);
  await disable(BUNDLE_NAMES);
  t.deepEqual(
    (await api.ok('GET', CRDS)).items.map(({ metadata }: KubeObject) => metadata.deletionTimestamp),
    [undefined, undefined],
  );
  t.deepEqual(await names(EXPORTS), ['web']);
});

test("a running gateway follows the hosts' --edge", async (t) => {
  const { api, send, disable } = await start(t);
  await disable([], false);
  for (const [edge, status] of [
    ['on', 200],
    ['off', 404],
    ['on', 200],
  ] as const) {
    await api.stage.store.putRecord('cluster/edge', Buffer.from(edge));
    await api.until(async () => (await send('GET', '/apis/gateway.networking.k8s.io/v1')).status === status);
  }
  t.pass();
});

test("Troupe's groups rank last in discovery, also beside aggregated APIs", async (t) => {
  const { api, names } = await start(t);
  await names('/apis/helm.troupe.dev/v1/helmcharts');
  const { groupVersions } = api.stage.controlPlane.kinds;
  for (const versions of [groupVersions, servedVersions(groupVersions, [])])
    t.deepEqual(
      versions.slice(-4).map(({ group }) => group),
      ['backup.troupe.dev', 'helm.troupe.dev', 'scheduling.troupe.dev', 'troupe.dev'],
    );
});
