import test from 'ava';
import type { PostJson, WebhookRequest } from '../../../runtime/webhooks/post-json.js';
import { ApiStage } from '../../harness/stage/api-stage.js';

const DEFINITIONS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const merged = { 'content-type': 'application/merge-patch+json' };
const path = (version: string, name = '') => `/apis/example.com/${version}/lamps${name && `/${name}`}`;

const aVersion = (name: string, field: string) => ({
  name,
  served: true,
  storage: name === 'v1',
  subresources: { status: {} },
  schema: {
    openAPIV3Schema: {
      type: 'object',
      properties: {
        spec: { type: 'object', properties: { [field]: { type: 'integer', minimum: 0 } } },
        status: { type: 'object', properties: { on: { type: 'boolean' } } },
      },
    },
  },
});

const lamps = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'lamps.example.com' },
  spec: {
    group: 'example.com',
    scope: 'Cluster',
    names: { plural: 'lamps', singular: 'lamp', kind: 'Lamp' },
    versions: [aVersion('v1', 'lumens'), aVersion('v2', 'light')],
    conversion: {
      strategy: 'Webhook',
      webhook: {
        conversionReviewVersions: ['v1'],
        clientConfig: { url: 'https://convert.example.com/lamps' },
      },
    },
  },
};

const aLamp = (name: string, version: string, spec: object) => ({
  apiVersion: `example.com/${version}`,
  kind: 'Lamp',
  metadata: { name },
  spec,
});

/** `lumens` of v1 is called `light` in v2. */
class Webhook {
  readonly asked: WebhookRequest[] = [];
  readonly sizes: number[] = [];
  failure: string | undefined;

  readonly post: PostJson = async (to, body) => {
    const { uid, desiredAPIVersion, objects } = (body as any).request;
    this.asked.push(to);
    this.sizes.push(objects.length);
    const [from, into] = desiredAPIVersion.endsWith('/v2') ? ['lumens', 'light'] : ['light', 'lumens'];
    const convertedObjects = objects.map((object: any) => {
      return { ...object, apiVersion: desiredAPIVersion, spec: { [into]: object.spec?.[from] } };
    });
    const result = this.failure ? { status: 'Failed', message: this.failure } : { status: 'Success' };
    const response = { uid, convertedObjects, result };
    return { kind: 'ConversionReview', apiVersion: 'apiextensions.k8s.io/v1', response };
  };
}

async function started(t: Parameters<typeof ApiStage.start>[0]) {
  const webhook = new Webhook();
  const api = await ApiStage.start(t, {
    controllers: ['customresourcedefinition-names-controller'],
    post: webhook.post,
  });
  await api.ok('POST', DEFINITIONS, lamps);
  await api.until(async () => (await api.request('GET', path('v2'))).status === 200);
  return { api, webhook };
}

test('a webhook converts reads and writes through the other version, once per object revision', async (t) => {
  const { api, webhook } = await started(t);
  for (const name of ['a', 'b', 'c']) await api.ok('POST', path('v1'), aLamp(name, 'v1', { lumens: 800 }));
  t.deepEqual(
    (await api.ok('GET', path('v2'))).items.map(({ spec }: any) => spec.light),
    [800, 800, 800],
  );
  const calls = webhook.sizes.length;
  await api.ok('GET', path('v2'));
  await api.ok('GET', path('v2', 'a'));
  t.is(webhook.sizes.length, calls);
  t.is(webhook.asked[0]!.url, 'https://convert.example.com/lamps?timeout=30s');
  const patched = await api.ok('PATCH', path('v2', 'a'), { spec: { light: 60 } }, merged);
  t.deepEqual([patched.apiVersion, patched.spec, patched.metadata.generation], ['example.com/v2', { light: 60 }, 2]);
  t.deepEqual((await api.ok('GET', path('v1', 'a'))).spec, { lumens: 60 });
  const status = await api.ok('PATCH', path('v2', 'a/status'), { status: { on: true }, spec: { light: 1 } }, merged);
  t.deepEqual([status.spec, status.metadata.generation], [{ light: 60 }, 2]);
});

test('a write is validated against the version of the request, and a dry run stores nothing', async (t) => {
  const { api } = await started(t);
  const refused = await api.request('POST', path('v2'), aLamp('dark', 'v2', { light: -1 }));
  t.is(refused.status, 422);
  t.regex(refused.body.message, /spec\.light: Invalid value: -1/);
  const dry = await api.ok('POST', `${path('v2')}?dryRun=All`, aLamp('dry', 'v2', { light: 5 }));
  t.deepEqual(dry.spec, { light: 5 });
  t.is((await api.request('GET', path('v1', 'dry'))).status, 404);
});

test('a webhook failure is reported with its message, and the storage version works without it', async (t) => {
  const { api, webhook } = await started(t);
  await api.ok('POST', path('v1'), aLamp('a', 'v1', { lumens: 800 }));
  webhook.failure = 'the bulb is broken';
  await api.ok('PATCH', path('v1', 'a'), { spec: { lumens: 1 } }, merged);
  await api.until(async () => (await api.request('GET', path('v2', 'a'))).status === 500);
  const { body } = await api.request('GET', path('v2', 'a'));
  t.is(body.message, 'conversion webhook for example.com/v1, Kind=Lamp failed: the bulb is broken');
  webhook.failure = undefined;
  t.is((await api.ok('GET', path('v2', 'a'))).spec.light, 1);
});
