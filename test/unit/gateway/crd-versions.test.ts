import test, { type ExecutionContext } from 'ava';
import { ProblemFinder } from '../../../features/problems/finder/problem-finder.js';
import { CRD_TYPE } from '../../../schemas/custom/definition.js';
import { ApiStage } from '../../harness/stage/api-stage.js';
import { convertQueues, DEFINITIONS, queueDefinition } from '../../harness/fixtures/versioned-type.js';

const TYPE = 'queues.example.com';
const CRD = `${DEFINITIONS}/${TYPE}`;
const MERGE = { 'content-type': 'application/merge-patch+json' };
const APPLY = { 'content-type': 'application/apply-patch+yaml' };
const clientConfig = { url: 'https://convert.example.com/' };
const ONLY_V2 = { storage: 'v2', versions: ['v2'], clientConfig: undefined };

const path = (version: string, name = '') =>
  `/apis/example.com/${version}/namespaces/default/queues${name && `/${name}`}`;
const aQueue = (version: string, name: string, spec?: object) => ({
  apiVersion: `example.com/${version}`,
  kind: 'Queue',
  metadata: { name },
  spec,
});

async function start(t: ExecutionContext, options: Partial<Parameters<typeof ApiStage.start>[1]> = {}) {
  const webhook = { calls: 0, isDown: false };
  const api = await ApiStage.start(t, {
    controllers: ['customresourcedefinition-names-controller'],
    async post(_, review) {
      webhook.calls++;
      if (webhook.isDown) throw new Error('connection refused');
      return convertQueues(review);
    },
    ...options,
  });
  await api.ok('POST', DEFINITIONS, queueDefinition({ clientConfig }));
  await api.until(async () => (await api.request('GET', path('v2'))).status === 200);
  const { controlPlane, clock } = api.stage;
  const system = controlPlane.clientFor('test');
  const finder = new ProblemFinder({ caches: controlPlane.caches, kinds: controlPlane.kinds, clock });
  return {
    api,
    webhook,
    system,
    define: (change: Parameters<typeof queueDefinition>[0]) =>
      api.request('PATCH', CRD, queueDefinition({ clientConfig, ...change }), MERGE),
    /** Skips admission, as release 0.2.0 had no guard. */
    defineUnguarded: async (change: Parameters<typeof queueDefinition>[0]) => {
      const message = { patchType: 'merge', patch: queueDefinition(change), target: '', isTakeover: true } as const;
      await system.patch(CRD_TYPE, TYPE, message);
    },
    trim: () => api.request('PATCH', `${CRD}/status`, { status: { storedVersions: ['v2'] } }, MERGE),
    create: (name: string) => api.ok('POST', path('v1'), aQueue('v1', name, { size: 3 })),
    stored: async (name: string) => (await system.read(TYPE, `default/${name}`))!.object,
    apply: (manager: string, version: string, spec?: object, query = '', name = 'a') =>
      api.request(
        'PATCH',
        `${path(version, name)}?fieldManager=${manager}${query}`,
        aQueue(version, name, spec),
        APPLY,
      ),
    problems: async () =>
      (await finder.find({ mayList: async () => true })).problems
        .map(({ problem }) => problem)
        .filter(({ reason }) => reason === 'ObjectsNotMigrated'),
  };
}

const ownersOf = ({ metadata }: any) =>
  Object.fromEntries(
    metadata.managedFields.map(({ manager, fieldsV1 }: any) => [manager, Object.keys(fieldsV1['f:spec'] ?? {})]),
  );

test('each kind of unchanged write stores the object in the new storage version, once', async (t) => {
  const { api, define, trim, create, stored, apply } = await start(t);
  const writes: Record<string, (name: string) => Promise<unknown>> = {
    update: async (name) => api.ok('PUT', path('v2', name), await api.ok('GET', path('v2', name))),
    'old-version': async (name) => api.ok('PUT', path('v1', name), await api.ok('GET', path('v1', name))),
    status: async (name) => api.ok('PUT', `${path('v2', name)}/status`, await api.ok('GET', path('v2', name))),
    merge: (name) => api.ok('PATCH', path('v2', name), {}, MERGE),
    json: (name) => api.ok('PATCH', path('v2', name), [], { 'content-type': 'application/json-patch+json' }),
    apply: (name) => apply('migrator', 'v2', undefined, '', name),
  };
  for (const name in writes) await create(name);
  await define({ storage: 'v2' });
  await api.ok('PATCH', `${path('v2', 'merge')}?dryRun=All`, {}, MERGE);
  t.is((await stored('merge')).apiVersion, 'example.com/v1');
  for (const [name, write] of Object.entries(writes)) {
    await write(name);
    const migrated = await stored(name);
    t.like(migrated, { apiVersion: 'example.com/v2', metadata: { generation: 1 } }, name);
    await write(name);
    t.is((await stored(name)).metadata.resourceVersion, migrated.metadata.resourceVersion, name);
  }
  t.is((await trim()).headers['warning'], undefined);
  t.is((await define(ONLY_V2)).status, 200);
  for (const name in writes) t.deepEqual((await api.ok('GET', path('v2', name))).spec, { replicas: 3 }, name);
});

test('an unchanged write stores a new default', async (t) => {
  const { api, define, create, stored } = await start(t);
  await create('a');
  await define({ note: 'first' });
  await api.ok('PATCH', path('v1', 'a'), {}, MERGE);
  await define({ note: 'second' });
  t.like(await stored('a'), { spec: { note: 'first' }, metadata: { generation: 1 } });
});

test('objects that a migration has missed are reported, and keep their version and its webhook', async (t) => {
  const { api, define, trim, create, problems } = await start(t);
  await create('a');
  await define({ storage: 'v2' });
  t.deepEqual(await problems(), []);
  t.regex(String((await trim()).headers['warning']), /the object default\/a is stored in v1/);
  t.regex((await problems())[0]!.cause, /default\/a is stored in v1, which status.storedVersions no longer lists/);
  const withoutVersion = await define({ storage: 'v2', versions: ['v2'] });
  t.is(withoutVersion.status, 422);
  t.regex(withoutVersion.body.message, /cannot remove a version while the object default\/a is stored in v1/);
  const withoutWebhook = await define({ storage: 'v2', clientConfig: undefined });
  t.regex(withoutWebhook.body.message, /cannot remove the webhook while .* would lose spec\.size/);
  await api.ok('PATCH', path('v2', 'a'), {}, MERGE);
  t.deepEqual(await problems(), []);
  t.is((await define(ONLY_V2)).status, 200);
});

test('an object whose version is already gone cannot be overwritten, and returns with that version', async (t) => {
  const { api, define, defineUnguarded, create, problems } = await start(t);
  for (const name of ['a', 'b']) await create(name);
  await defineUnguarded(ONLY_V2);
  t.regex((await problems())[0]!.cause, /2 objects, such as default\/a, are stored in v1, which the CRD no longer has/);
  for (const patch of [{}, { metadata: { labels: { a: 'b' } } }]) {
    const { status, body } = await api.request('PATCH', path('v2', 'a'), patch, MERGE);
    t.is(status, 422);
    t.regex(body.message, /spec\.size: Forbidden: the object is still stored in v1/);
  }
  await api.ok('DELETE', path('v2', 'b'));
  await define({ storage: 'v2' });
  await api.ok('PATCH', path('v2', 'a'), {}, MERGE);
  t.is((await define(ONLY_V2)).status, 200);
  t.deepEqual((await api.ok('GET', path('v2', 'a'))).spec, { replicas: 3 });
});

test("a controller's patch of an object in an earlier version keeps the fields of that version", async (t) => {
  const { system, define, defineUnguarded, create, stored } = await start(t);
  await create('a');
  const label = (value: string) =>
    system.patch(TYPE, 'default/a', { patchType: 'merge', patch: { metadata: { labels: { value } } }, target: '' });
  await define({ storage: 'v2' });
  await label('listed');
  await defineUnguarded(ONLY_V2);
  await label('removed');
  t.like(await stored('a'), {
    apiVersion: 'example.com/v1',
    spec: { size: 3 },
    metadata: { labels: { value: 'removed' } },
  });
});

for (const [first, second, field, other] of [
  ['v1', 'v2', 'size', 'replicas'],
  ['v2', 'v1', 'replicas', 'size'],
] as const) {
  test(`an apply in ${second} conflicts with the manager of the same field in ${first}`, async (t) => {
    const { apply } = await start(t);
    await apply('one', first, { [field]: 1, note: 'a' });
    const refused = await apply('two', second, { [other]: 2 });
    t.is(refused.body.message, `Apply failed with 1 conflict: conflict with "one": .spec.${field}`);
    const forced = await apply('two', second, { [other]: 2 }, '&force=true');
    t.deepEqual(ownersOf(forced.body), { one: ['f:note'], two: [`f:${other}`] });
  });

  test(`an apply in ${second} removes what it applied in ${first} and now omits, unless it is shared`, async (t) => {
    const { apply } = await start(t);
    await apply('one', first, { [field]: 1, note: 'a' });
    t.deepEqual((await apply('one', second, { [other]: 1 })).body.spec, { [other]: 1 });
    await apply('two', first, { [field]: 1 });
    t.deepEqual((await apply('one', second, { note: 'b' })).body.spec, { [other]: 1, note: 'b' });
    t.deepEqual((await apply('two', second)).body.spec, { note: 'b' });
  });

  test(`a patch in ${second} takes a field from its manager in ${first}, also if a plugin mutates it`, async (t) => {
    const change = ({ object }: any) => ({ ...object, metadata: { ...object.metadata, labels: { seen: 'yes' } } });
    const plugins = [{ name: 'Label', handles: ({ definition }: any) => definition.type === TYPE, change }];
    for (const options of [{}, { plugins }]) {
      const { api, apply } = await start(t, options);
      await apply('one', first, { [field]: 1, note: 'a' });
      const patched = await api.ok('PATCH', `${path(second, 'a')}?fieldManager=two`, { spec: { [other]: 2 } }, MERGE);
      t.deepEqual(ownersOf(patched), { one: ['f:note'], two: [`f:${other}`] });
    }
  });
}

test('while the webhook is down, a patch in the storage version works, and an apply that needs it fails', async (t) => {
  const { api, webhook, apply } = await start(t);
  await apply('one', 'v2', { replicas: 1 });
  webhook.isDown = true;
  t.is((await api.request('PATCH', path('v1', 'a'), { spec: { note: 'a' } }, MERGE)).status, 200);
  t.regex((await apply('two', 'v1', { size: 2 })).body.message, /conversion webhook .* connection refused/);
});

test('an apply works although a manager used a version that has been removed', async (t) => {
  const { api, define, trim, apply } = await start(t);
  await apply('one', 'v1', { size: 1, note: 'a' });
  await define({ storage: 'v2' });
  await api.ok('PATCH', path('v2', 'a'), {}, MERGE);
  await trim();
  await define({ storage: 'v2', versions: ['v2'] });
  t.is((await apply('two', 'v2', { note: 'b' })).status, 409);
  t.deepEqual((await apply('one', 'v2', { replicas: 2 })).body.spec, { replicas: 2 });
});

test('concurrent patches in another version all succeed, with a bounded number of conversions each', async (t) => {
  const { api, webhook, create } = await start(t);
  await create('a');
  const label = (_: unknown, i: number) =>
    api.ok('PATCH', path('v2', 'a'), { metadata: { labels: { [`k${i}`]: '' } } }, MERGE);
  await Promise.all(Array.from({ length: 60 }, label));
  t.is(Object.keys((await api.ok('GET', path('v1', 'a'))).metadata.labels).length, 60);
  t.true(webhook.calls <= 8 * 60, `${webhook.calls} conversions`);
});
