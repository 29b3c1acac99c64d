import { gunzipSync } from 'node:zlib';
import test from 'ava';
import { CustomDocuments } from '../../../gateway/discovery/custom-documents.js';
import { ApiStage } from '../../harness/stage/api-stage.js';
import { recordSkippedItems } from '../../harness/stage/skipped-items.js';
import { cellsOf } from '../../../gateway/table.js';

const DEFINITIONS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const SHOPS = '/apis/market.example.com/v1/namespaces/default/shops';
const names = ['customresourcedefinition-names-controller', 'customresourcedefinition-finalizer'];

const schema = {
  type: 'object',
  properties: {
    spec: {
      type: 'object',
      required: ['goods'],
      properties: {
        goods: { type: 'array', items: { type: 'string' } },
        open: { type: 'boolean', default: true },
        tills: { type: 'integer', minimum: 0 },
      },
    },
    status: { type: 'object', properties: { sold: { type: 'integer' }, tills: { type: 'integer' } } },
  },
};

const aVersion = (name: string, more: object = {}) => ({
  name,
  served: true,
  storage: name === 'v1',
  schema: { openAPIV3Schema: schema },
  subresources: {
    status: {},
    scale: { specReplicasPath: '.spec.tills', statusReplicasPath: '.status.tills' },
  },
  additionalPrinterColumns: [{ name: 'Sold', type: 'integer', jsonPath: '.status.sold' }],
  ...more,
});

const shops = (versions: object[] = [aVersion('v1')], more: object = {}) => ({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'shops.market.example.com' },
  spec: {
    group: 'market.example.com',
    scope: 'Namespaced',
    names: { plural: 'shops', singular: 'shop', kind: 'Shop', shortNames: ['sh'], categories: ['all'] },
    versions,
    ...more,
  },
});

const aShop = (name: string, spec: object = { goods: ['tea'] }, version = 'v1') => ({
  apiVersion: `market.example.com/${version}`,
  kind: 'Shop',
  metadata: { name },
  spec,
});

async function isEstablished(api: ApiStage, name = 'shops.market.example.com'): Promise<boolean> {
  const { status } = await api.ok('GET', `${DEFINITIONS}/${name}`);
  return status.conditions.some((one: any) => one.type === 'Established' && one.status === 'True');
}

/** Starts an API in which the Shop CRD is established. */
async function started(t: Parameters<typeof ApiStage.start>[0], definition = shops()): Promise<ApiStage> {
  const api = await ApiStage.start(t, { controllers: names });
  await api.ok('POST', DEFINITIONS, definition);
  await api.until(() => isEstablished(api));
  return api;
}

test('once a CRD is established, its objects can be created, defaulted, read, patched and deleted', async (t) => {
  const api = await started(t);
  const { status } = await api.ok('GET', `${DEFINITIONS}/shops.market.example.com`);
  t.deepEqual(
    status.conditions.map(({ type, status: is, reason, message }: any) => [type, is, reason, message]),
    [
      ['NamesAccepted', 'True', 'NoConflicts', 'no conflicts found'],
      ['Established', 'True', 'InitialNamesAccepted', 'the initial names have been accepted'],
    ],
  );
  t.is(status.acceptedNames.listKind, 'ShopList');
  const made = await api.ok('POST', SHOPS, aShop('corner'));
  t.deepEqual(made.spec, { goods: ['tea'], open: true });
  t.is(made.metadata.generation, 1);
  const merged = { 'content-type': 'application/merge-patch+json' };
  t.is((await api.ok('PATCH', `${SHOPS}/corner`, { spec: { tills: 2 } }, merged)).metadata.generation, 2);
  const put = await api.ok('PATCH', `${SHOPS}/corner/status`, { status: { sold: 3 }, spec: { tills: 9 } }, merged);
  t.deepEqual([put.spec.tills, put.status.sold, put.metadata.generation], [2, 3, 2]);
  const json = [{ op: 'add', path: '/spec/goods/-', value: 'milk' }];
  const patched = await api.ok('PATCH', `${SHOPS}/corner`, json, { 'content-type': 'application/json-patch+json' });
  t.deepEqual(patched.spec.goods, ['tea', 'milk']);
  const list = await api.ok('GET', SHOPS);
  t.deepEqual([list.kind, list.apiVersion, list.items.length], ['ShopList', 'market.example.com/v1', 1]);
  t.is((await api.ok('DELETE', `${SHOPS}/corner`)).status, 'Success');
  t.is((await api.request('GET', `${SHOPS}/corner`)).status, 404);
});

test('the schema is enforced, unknown fields are reported, and strategic merge patch is unsupported', async (t) => {
  const api = await started(t);
  const invalid = await api.request('POST', SHOPS, aShop('a', { goods: 'tea' }));
  t.is(invalid.status, 422);
  t.regex(invalid.body.message, /^Shop\.market\.example\.com "a" is invalid: spec\.goods: Invalid value: "string"/);
  const strict = await api.request('POST', `${SHOPS}?fieldValidation=Strict`, aShop('a', { goods: [], smell: 1 }));
  t.is(strict.status, 400);
  t.regex(strict.body.message, /strict decoding error: unknown field "spec\.smell"$/);
  const warned = await api.request('POST', SHOPS, aShop('a', { goods: [], smell: 1 }));
  t.deepEqual([warned.status, warned.body.spec.smell], [201, undefined]);
  t.deepEqual(warned.headers['warning'], ['299 - "unknown field \\"spec.smell\\""']);
  const strategic = await api.request(
    'PATCH',
    `${SHOPS}/a`,
    {},
    { 'content-type': 'application/strategic-merge-patch+json' },
  );
  t.is(strategic.status, 415);
  t.false(strategic.body.message.includes('strategic'));
  const unversioned = await api.request('PUT', `${SHOPS}/a`, aShop('a'));
  t.regex(unversioned.body.message, /metadata\.resourceVersion: Invalid value: 0: must be specified for an update$/);
  t.is((await api.request('PUT', `${SHOPS}/missing`, aShop('missing'))).status, 404);
});

test('the scale subresource uses the paths in the CRD, and a Table has its printer columns', async (t) => {
  const api = await started(t);
  await api.ok('POST', SHOPS, aShop('corner', { goods: [], tills: 2 }));
  const scale = await api.ok('GET', `${SHOPS}/corner/scale`);
  t.deepEqual([scale.kind, scale.spec, scale.status], ['Scale', { replicas: 2 }, { replicas: 0 }]);
  const merged = { 'content-type': 'application/merge-patch+json' };
  await api.ok('PATCH', `${SHOPS}/corner/scale`, { spec: { replicas: 5 } }, merged);
  t.is((await api.ok('GET', `${SHOPS}/corner`)).spec.tills, 5);
  const table = await api.ok('GET', SHOPS, undefined, { accept: 'application/json;as=Table;g=meta.k8s.io;v=v1' });
  t.deepEqual(
    table.columnDefinitions.map(({ name }: any) => name),
    ['Name', 'Sold'],
  );
});

const anOwner = ({ manager, operation, apiVersion, subresource = '', fieldsV1 }: any) =>
  [manager, operation, apiVersion, subresource, fieldsV1['f:spec']] as unknown[];

test('an apply through scale conflicts with the owners of replicas in any version, unless forced', async (t) => {
  const properties = { goods: {}, size: {}, tills: {} };
  const open = { openAPIV3Schema: { type: 'object', properties: { spec: { type: 'object', properties } } } };
  const any = { 'x-kubernetes-preserve-unknown-fields': true };
  Object.assign(properties, { goods: any, size: { type: 'integer' }, tills: { type: 'integer' } });
  const scale = { specReplicasPath: '.spec.size', statusReplicasPath: '.status.tills' };
  const other = aVersion('v2', { schema: open, subresources: { scale } });
  const api = await started(t, shops([aVersion('v1', { schema: open }), other]));
  const applied = { 'content-type': 'application/apply-patch+yaml' };
  await api.ok('PATCH', `${SHOPS}/a?fieldManager=owner`, aShop('a', { tills: 2, size: 2 }), applied);
  const wish = { apiVersion: 'autoscaling/v1', kind: 'Scale', metadata: { name: 'a' }, spec: { replicas: 5 } };
  const path = `${SHOPS.replace('/v1/', '/v2/')}/a/scale?fieldManager=scaler`;
  const refusal = await api.request('PATCH', path, wish, applied);
  t.is(refusal.status, 409);
  t.is(refusal.body.message, 'Apply failed with 1 conflict: conflict with "owner": .spec.replicas');
  t.deepEqual((await api.ok('PATCH', `${path}&force=true`, wish, applied)).spec, { replicas: 5 });
  const { spec, metadata } = await api.ok('GET', `${SHOPS}/a`);
  t.deepEqual(spec, { tills: 2, size: 5 });
  t.deepEqual(metadata.managedFields.map(anOwner), [
    ['owner', 'Apply', 'market.example.com/v1', '', { 'f:size': {} }],
    ['scaler', 'Apply', 'market.example.com/v2', 'scale', { 'f:size': {} }],
  ]);
  const merged = { 'content-type': 'application/merge-patch+json' };
  await api.ok('PATCH', `${SHOPS}/a?fieldManager=hand`, { spec: { tills: 7 } }, merged);
  const { body } = await api.request('PATCH', path, { ...wish, spec: { replicas: 6 } }, applied);
  t.is(body.message, 'Apply failed with 1 conflict: conflict with "hand" using autoscaling/v1: .spec.replicas');
});

test('discovery and OpenAPI list a CRD as soon as it is established, and drop it when it is deleted', async (t) => {
  const api = await ApiStage.start(t, { controllers: names });
  const groups = async () => (await api.ok('GET', '/apis')).groups.map(({ name }: any) => name);
  const documents = async () => Object.keys((await api.ok('GET', '/openapi/v3')).paths);
  const path = 'apis/market.example.com/v1';
  t.false((await groups()).includes('market.example.com'));
  await api.ok('POST', DEFINITIONS, shops());
  await api.until(() => isEstablished(api));
  t.true((await groups()).includes('market.example.com'));
  const { resources } = await api.ok('GET', `/${path}`);
  t.deepEqual(
    resources.map(({ name, kind, shortNames }: any) => [name, kind, shortNames]),
    [
      ['shops', 'Shop', ['sh']],
      ['shops/status', 'Shop', undefined],
      ['shops/scale', 'Scale', undefined],
    ],
  );
  t.true((await documents()).includes(path));
  const document = await api.ok('GET', `/openapi/v3/${path}`);
  const shop = document.components.schemas['com.example.market.v1.Shop'];
  t.deepEqual(Object.keys(shop.properties).sort(), ['apiVersion', 'kind', 'metadata', 'spec', 'status']);
  t.truthy(document.components.schemas['io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta']);
  const whole = await api.ok('GET', '/openapi/v2');
  t.truthy(whole.definitions['com.example.market.v1.Shop']);
  t.truthy(whole.definitions['io.k8s.api.core.v1.Pod']);
  t.truthy(whole.paths['/apis/market.example.com/v1/namespaces/{namespace}/shops/{name}']);
  const idOf = (url: string, method: string) => whole.paths[url][method].operationId;
  t.is(idOf(`/${path}/namespaces/{namespace}/shops`, 'delete'), 'deleteMarketExampleComV1CollectionNamespacedShop');
  t.is(
    idOf(`/${path}/namespaces/{namespace}/shops/{name}/scale`, 'put'),
    'replaceMarketExampleComV1NamespacedShopScale',
  );
  for (const [field, builtIn] of Object.entries<any>(whole.definitions['io.k8s.api.core.v1.Pod'].properties))
    if (!/^(spec|status)$/.test(field))
      t.deepEqual(whole.definitions['com.example.market.v1.Shop'].properties[field], builtIn);
  await api.ok('DELETE', `${DEFINITIONS}/shops.market.example.com`);
  await api.until(async () => !(await groups()).includes('market.example.com'));
  t.false((await documents()).includes(path));
  t.is((await api.request('GET', SHOPS)).status, 404);
});

test('the protobuf of OpenAPI v2 follows the changes and the deletion of a CRD', async (t) => {
  const api = await started(t, shops());
  const documents = new CustomDocuments(api.core.server.deps.catalog);
  const read = () => {
    const { gzipped, size, hash } = documents.v2Protobuf([])!;
    const bytes = gunzipSync(gzipped);
    t.is(bytes.length, size);
    return { hash, has: (text: string) => bytes.includes(text) };
  };
  const first = read();
  t.true(first.has('com.example.market.v1.Shop') && first.has('io.k8s.api.core.v1.Pod'));
  t.is(read().hash, first.hash);
  const definition = `${DEFINITIONS}/shops.market.example.com`;
  const { metadata } = await api.ok('GET', definition);
  const described = aVersion('v1', { schema: { openAPIV3Schema: { ...schema, description: 'A café' } } });
  await api.ok('PUT', definition, { ...shops([described]), metadata });
  const changed = read();
  t.true(changed.has('A café'));
  t.not(changed.hash, first.hash);
  await api.ok('DELETE', definition);
  await api.until(async () => (await api.request('GET', definition)).status === 404);
  t.false(read().has('com.example.market.v1.Shop'));
});

test('a pattern may contain redundant escapes, as in Go', async (t) => {
  const spec = { type: 'object', properties: { key: { type: 'string', pattern: String.raw`^[a-z\_]+\_b$` } } };
  const openAPIV3Schema = { type: 'object', properties: { spec } };
  const api = await started(t, shops([aVersion('v1', { schema: { openAPIV3Schema }, subresources: {} })]));
  await api.ok('POST', SHOPS, aShop('good', { key: 'a_b' }));
  t.regex((await api.request('POST', SHOPS, aShop('bad', { key: 'a-b' }))).body.message, /should match/);
});

test('a CRD is not established with an invalid webhook CA bundle, and rejects one once established', async (t) => {
  const clientConfig = { url: 'https://127.0.0.1:1/', caBundle: 'Cg==' };
  const conversion = { strategy: 'Webhook', webhook: { clientConfig, conversionReviewVersions: ['v1'] } };
  const api = await ApiStage.start(t, { controllers: names });
  await api.ok('POST', DEFINITIONS, shops([aVersion('v1')], { conversion }));
  const path = `${DEFINITIONS}/shops.market.example.com`;
  const condition = async () => (await api.ok('GET', path)).status.conditions?.[1];
  await api.until(async () => (await condition()) !== undefined);
  const { reason, message } = await condition();
  t.deepEqual([reason, message], ['InvalidCABundle', 'The conversion webhook CABundle is invalid']);
  t.is((await api.request('GET', SHOPS)).status, 404);
  const merged = { 'content-type': 'application/merge-patch+json' };
  const withBundle = (caBundle: string | null) => ({
    spec: { conversion: { webhook: { clientConfig: { caBundle } } } },
  });
  await api.ok('PATCH', path, withBundle(null), merged);
  await api.until(() => isEstablished(api));
  const refused = await api.request('PATCH', path, withBundle('Cg=='), merged);
  t.regex(
    refused.body.message,
    /spec\.conversion\.webhookClientConfig\.caBundle: Invalid value: "Cg==": unable to parse/,
  );
});

test('if two CRDs claim the same kind, the second is established only after the first is deleted', async (t) => {
  const api = await started(t);
  const other = shops();
  other.metadata.name = 'stalls.market.example.com';
  other.spec.names = { ...other.spec.names, plural: 'stalls', singular: 'stall', shortNames: [] };
  await api.ok('POST', DEFINITIONS, other);
  const conditions = async () => (await api.ok('GET', `${DEFINITIONS}/stalls.market.example.com`)).status.conditions;
  await api.until(async () => (await conditions()).length === 2);
  t.deepEqual(
    (await conditions()).map(({ type, status, reason, message }: any) => [type, status, reason, message]),
    [
      ['NamesAccepted', 'False', 'ListKindConflict', '"ShopList" is already in use'],
      ['Established', 'False', 'NotAccepted', 'not all names are accepted'],
    ],
  );
  await api.ok('DELETE', `${DEFINITIONS}/shops.market.example.com`);
  await api.until(() => isEstablished(api, 'stalls.market.example.com'));
  t.pass();
});

test('deleting a CRD removes its objects first and blocks creates, and revisions continue if recreated', async (t) => {
  const api = await started(t);
  const held = aShop('held') as any;
  held.metadata.finalizers = ['example.com/hold'];
  const { metadata } = await api.ok('POST', SHOPS, held);
  await api.ok('POST', SHOPS, aShop('free'));
  const doomed = await api.ok('DELETE', `${DEFINITIONS}/shops.market.example.com`);
  t.deepEqual(doomed.metadata.finalizers, ['customresourcecleanup.apiextensions.k8s.io']);
  t.is(doomed.status.conditions.at(-1).reason, 'InstanceDeletionPending');
  await api.until(async () => (await api.ok('GET', SHOPS)).items.length === 1);
  const refused = await api.request('POST', SHOPS, aShop('late'));
  t.is(refused.status, 403);
  t.regex(refused.body.message, /create not allowed while custom resource definition is terminating$/);
  const merged = { 'content-type': 'application/merge-patch+json' };
  const last = await api.ok('PATCH', `${SHOPS}/held`, { metadata: { finalizers: null } }, merged);
  await api.until(async () => (await api.request('GET', `${DEFINITIONS}/shops.market.example.com`)).status === 404);
  await api.ok('POST', DEFINITIONS, shops());
  await api.until(() => isEstablished(api));
  const anew = await api.ok('POST', SHOPS, aShop('held'));
  t.true(BigInt(anew.metadata.resourceVersion) > BigInt(last.metadata.resourceVersion));
  t.not(anew.metadata.uid, metadata.uid);
});

test('a custom resource watch supports selectable fields, and closes when the CRD spec changes', async (t) => {
  const selectable = aVersion('v1', { selectableFields: [{ jsonPath: '.spec.open' }] });
  const api = await started(t, shops([selectable]));
  const all = await api.watch(`${SHOPS}?watch=1`);
  const open = await api.watch(`${SHOPS}?watch=1&fieldSelector=spec.open%3Dtrue`);
  await api.ok('POST', SHOPS, aShop('shut', { goods: [], open: false }));
  await api.ok('POST', SHOPS, aShop('open'));
  await api.until(() => all.summary.length === 2 && open.summary.length === 1);
  t.deepEqual([all.summary, open.summary], [['ADDED shut', 'ADDED open'], ['ADDED open']]);
  const merged = { 'content-type': 'application/merge-patch+json' };
  const definition = `${DEFINITIONS}/shops.market.example.com`;
  await api.ok('PATCH', definition, { metadata: { labels: { a: 'b' } } }, merged);
  await api.until(() => true);
  t.is(all.ending, undefined);
  const versions = [{ ...selectable, selectableFields: [{ jsonPath: '.spec.tills' }] }];
  await api.ok('PATCH', definition, { spec: { versions } }, merged);
  await api.until(() => all.ending !== undefined);
  t.is(all.ending, 'end');
  await api.ok('PATCH', `${SHOPS}/open`, { spec: { tills: 3 } }, merged);
  const found = await api.ok('GET', `${SHOPS}?fieldSelector=spec.tills%3D3`);
  t.deepEqual(
    found.items.map(({ metadata }: any) => metadata.name),
    ['open'],
  );
});

test('objects can be created, read, listed, patched and watched through a non-storage version', async (t) => {
  const old = aVersion('v1beta1', {
    schema: {
      openAPIV3Schema: {
        ...schema,
        properties: {
          spec: {
            type: 'object',
            properties: {
              goods: { type: 'array', items: { type: 'string' } },
              sign: { type: 'string', default: 'none' },
            },
          },
        },
      },
    },
  });
  const api = await started(t, shops([aVersion('v1'), old]));
  const OLD = SHOPS.replace('/v1/', '/v1beta1/');
  const seen = await api.watch(`${OLD}?watch=1`);
  const made = await api.ok('POST', OLD, aShop('corner', { goods: ['tea'] }, 'v1beta1'));
  t.deepEqual([made.apiVersion, made.spec], ['market.example.com/v1beta1', { goods: ['tea'], sign: 'none' }]);
  const stored = await api.ok('GET', `${SHOPS}/corner`);
  t.deepEqual(
    [stored.apiVersion, stored.metadata.resourceVersion],
    ['market.example.com/v1', made.metadata.resourceVersion],
  );
  const merged = { 'content-type': 'application/merge-patch+json' };
  await api.ok('PATCH', `${SHOPS}/corner`, { spec: { tills: 4 } }, merged);
  const patched = await api.ok('PATCH', `${OLD}/corner`, { spec: { goods: ['milk'] } }, merged);
  t.deepEqual([patched.spec.goods, patched.metadata.generation], [['milk'], 3]);
  const list = await api.ok('GET', OLD);
  t.deepEqual(
    [list.apiVersion, list.items[0].apiVersion, list.items[0].spec.goods],
    ['market.example.com/v1beta1', 'market.example.com/v1beta1', ['milk']],
  );
  t.is((await api.ok('GET', `${OLD}/corner`)).metadata.resourceVersion, patched.metadata.resourceVersion);
  t.is((await api.ok('DELETE', `${OLD}/corner`)).status, 'Success');
  await api.until(() => seen.events.length === 4);
  t.deepEqual(
    seen.events.map(({ type, object }) => `${type} ${object.apiVersion}`),
    ['ADDED', 'MODIFIED', 'MODIFIED', 'DELETED'].map((type) => `${type} market.example.com/v1beta1`),
  );
  t.is((await api.request('POST', OLD, aShop('other'))).status, 400);
});

test('existing objects reflect later CRD changes: new defaults and a new storage version', async (t) => {
  const api = await started(t, shops([aVersion('v1')]));
  await api.ok('POST', SHOPS, aShop('old'));
  const spec = {
    ...schema.properties.spec,
    properties: { ...schema.properties.spec.properties, roof: { type: 'string', default: 'tiles' } },
  };
  const openAPIV3Schema = { ...schema, properties: { ...schema.properties, spec } };
  const versions = [aVersion('v2', { storage: true, schema: { openAPIV3Schema } }), aVersion('v1', { storage: false })];
  const merged = { 'content-type': 'application/merge-patch+json' };
  await api.ok('PATCH', `${DEFINITIONS}/shops.market.example.com`, { spec: { versions } }, merged);
  const NEW = SHOPS.replace('/v1/', '/v2/');
  const old = await api.ok('GET', `${NEW}/old`);
  t.deepEqual([old.apiVersion, old.spec.roof], ['market.example.com/v2', 'tiles']);
  const { apiVersion, metadata } = await api.ok('PATCH', `${NEW}/old`, { spec: { tills: 1 } }, merged);
  t.deepEqual([apiVersion, metadata.generation], ['market.example.com/v2', 2]);
  t.is((await api.ok('GET', `${SHOPS}/old`)).apiVersion, 'market.example.com/v1');
  t.deepEqual(
    (await api.ok('GET', NEW)).items.map((item: any) => item.spec.roof),
    ['tiles'],
  );
});

/** The storage version v1 has a defaulted `mode`; v2 has a required `size`. */
const ofTwoVersions = () => {
  const withSpec = (spec: object) => ({
    schema: { openAPIV3Schema: { type: 'object', properties: { spec: { type: 'object', ...spec } } } },
  });
  const mode = { type: 'string', default: 'safe' };
  const stored = withSpec({ properties: { mode, goods: { type: 'array', items: { type: 'string' } } } });
  const other = withSpec({ required: ['size'], properties: { size: { type: 'integer' } } });
  return shops([aVersion('v1', stored), aVersion('v2', other)]);
};

test('an object written through another version is defaulted and pruned by the storage version', async (t) => {
  const api = await started(t, ofTwoVersions());
  const seen = await api.watch(`${SHOPS}?watch=1`);
  await api.ok('POST', SHOPS.replace('/v1/', '/v2/'), aShop('corner', { size: 3 }, 'v2'));
  t.deepEqual((await api.ok('GET', `${SHOPS}/corner`)).spec, { mode: 'safe' });
  await api.until(() => seen.events.length === 1);
  t.deepEqual(seen.events[0]!.object.spec, { mode: 'safe' });
});

test('apply creates an object through a version that requires a field the storage version lacks', async (t) => {
  const api = await started(t, ofTwoVersions());
  const path = `${SHOPS.replace('/v1/', '/v2/')}/corner?fieldManager=owner`;
  const applied = { 'content-type': 'application/apply-patch+yaml' };
  t.is((await api.request('PATCH', path, aShop('corner', { size: 3 }, 'v2'), applied)).status, 201);
});

test.serial('a kind that cannot be described or printed fails no document or table', async (t) => {
  const skipped = recordSkippedItems(t);
  const api = await started(t, shops());
  const good = api.core.server.deps.catalog.byType('shops.market.example.com')!;
  const fail = (): never => {
    throw new Error('defect');
  };
  const bad = Object.defineProperty({ ...good, type: 'bad', cells: fail }, 'kind', { get: fail });
  const { gzipped } = await new CustomDocuments({ kinds: [bad, good] } as never).v2([])!;
  t.true(gunzipSync(gzipped).includes('com.example.market.v1.Shop'));
  t.like(cellsOf(bad, { kind: 'Shop', metadata: { namespace: 'a', name: 'web' } } as never, 0), ['web', '<unknown>']);
  t.deepEqual([...skipped], ['openapi: bad', 'table: Shop a/web']);
});
