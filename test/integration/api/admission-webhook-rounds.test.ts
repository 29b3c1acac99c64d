/** Which webhooks see a write, how often, and in which version. */
import test from 'ava';
import { patching, webhookServer } from '../../harness/servers/webhook-server.js';
import { MAPS, WebhookStage } from '../../harness/stage/webhook-stage.js';

const set = (name: string) => patching({ op: 'add', path: `/data/${name}`, value: 'set' });
const again = { reinvocationPolicy: 'IfNeeded' };

test('webhooks that request reinvocation are called again if a later one changed the object', async (t) => {
  const hook = await webhookServer(t, { '/first': set('first'), '/second': set('second') });
  const stage = await WebhookStage.start(t);
  await stage.register(
    'Mutating',
    hook,
    { path: '/first', ...again },
    { path: '/once' },
    { path: '/second' },
    { path: '/last', ...again },
  );
  t.deepEqual((await stage.create('a', { key: 'value' })).body.data, { key: 'value', first: 'set', second: 'set' });
  const paths = hook.called.map((url) => url.split('?')[0]);
  t.deepEqual(paths, ['/first', '/once', '/second', '/last', '/first']);
  t.deepEqual(hook.asked.at(-1).object.data, { key: 'value', first: 'set', second: 'set' });
});

test('a webhook receives the object being deleted, and can deny the deletion but not patch it', async (t) => {
  const hook = await webhookServer(t, { '/patching': set('x'), '/refusing': { allowed: false } });
  const stage = await WebhookStage.start(t);
  await stage.create('a', { key: 'value' });
  const selecting = (path: string) => ({ path, objectSelector: { matchLabels: { hook: path.slice(1) } } });
  const label = (hookName: string) => {
    const headers = { 'content-type': 'application/merge-patch+json' };
    return stage.api.ok('PATCH', `${MAPS}/a`, { metadata: { labels: { hook: hookName } } }, headers);
  };
  const rules = [{ operations: ['DELETE'], apiGroups: ['*'], apiVersions: ['*'], resources: ['*/*'] }];
  await stage.register('Mutating', hook, { ...selecting('/patching'), rules });
  await stage.register('Validating', hook, { ...selecting('/refusing'), rules });
  await label('patching');
  const patched = await stage.api.request('DELETE', `${MAPS}/a`);
  t.is(patched.status, 500);
  t.regex(patched.body.message, /attempted to modify the object, which is not supported for this operation$/);
  await label('refusing');
  t.is((await stage.api.request('DELETE', `${MAPS}/a`)).status, 400);
  const { object, oldObject, options, name } = hook.asked.at(-1);
  t.deepEqual([object, oldObject.data, options.kind, name], [null, { key: 'value' }, 'DeleteOptions', 'a']);
  t.is((await stage.api.request('DELETE', MAPS)).status, 400);
  t.deepEqual(
    [hook.asked.at(-1).name, hook.asked.at(-1).oldObject.metadata.name],
    [undefined, 'a'],
    'when a collection is deleted',
  );
  await label('none');
  t.is((await stage.api.request('DELETE', `${MAPS}/a`)).status, 200);
});

test('no webhook can block the update or deletion of webhook configurations', async (t) => {
  const hook = await webhookServer(t, { '/': { allowed: false } });
  const stage = await WebhookStage.start(t);
  const rules = [{ operations: ['*'], apiGroups: ['*'], apiVersions: ['*'], resources: ['*/*'] }];
  await stage.register('Validating', hook, { rules });
  t.is((await stage.create('a')).status, 400);
  const configurations = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations';
  t.is((await stage.api.request('DELETE', `${configurations}/validating-${hook.port}`)).status, 200);
  t.is((await stage.create('a')).status, 201);
});

test('a webhook for another version of a kind sees and patches that version', async (t) => {
  const hook = await webhookServer(t, {
    '/': patching({ op: 'replace', path: '/spec/targetCPUUtilizationPercentage', value: 55 }),
  });
  const stage = await WebhookStage.start(t);
  const resources = ['horizontalpodautoscalers'];
  const rules = [{ operations: ['CREATE'], apiGroups: ['autoscaling'], apiVersions: ['v1'], resources }];
  await stage.register('Mutating', hook, { rules });
  const target = { type: 'Utilization', averageUtilization: 80 };
  const { metrics } = (
    await stage.api.ok('POST', '/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers', {
      apiVersion: 'autoscaling/v2',
      kind: 'HorizontalPodAutoscaler',
      metadata: { name: 'a' },
      spec: {
        maxReplicas: 3,
        scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' },
        metrics: [{ type: 'Resource', resource: { name: 'cpu', target } }],
      },
    })
  ).spec;
  t.is(metrics[0].resource.target.averageUtilization, 55);
  const [{ kind, requestKind, object }] = hook.asked;
  t.deepEqual([kind.version, requestKind.version, object.apiVersion], ['v1', 'v2', 'autoscaling/v1']);
});

test('if a webhook corrupts managedFields, its other changes apply and the client gets a warning', async (t) => {
  const broken = { op: 'add', path: '/metadata/managedFields', value: [{ manager: 'old' }] };
  const hook = await webhookServer(t, { '/': patching(broken, { op: 'add', path: '/data/more', value: 'set' }) });
  const stage = await WebhookStage.start(t);
  await stage.register('Mutating', hook, {});
  const created = await stage.create('a', { key: 'value' }, '?fieldManager=anna');
  const next = { metadata: { name: 'a' }, data: { key: 'other' } };
  for (const { body, headers } of [created, await stage.api.request('PUT', `${MAPS}/a?fieldManager=anna`, next)]) {
    t.is(body.data.more, 'set');
    const [{ manager, fieldsV1 }, ...others] = body.metadata.managedFields;
    t.deepEqual([manager, fieldsV1['f:data']['f:more'], others], ['anna', undefined, []]);
    t.regex(String(headers['warning']), /^299 - "\.metadata\.managedFields was in an invalid state after admission; /);
  }
});

const managersOf = (object: any) => object?.metadata.managedFields?.map(({ manager }: any) => manager);
const MERGE = { 'content-type': 'application/merge-patch+json' };

for (const kind of ['Mutating', 'Validating'] as const)
  test(`a ${kind} webhook receives the managedFields of the new and the old object`, async (t) => {
    const hook = await webhookServer(t, {});
    const stage = await WebhookStage.start(t);
    await stage.register(kind, hook, {});
    const created = (await stage.create('a', { key: 'value' }, '?fieldManager=anna')).body;
    const patched = await stage.api.ok('PATCH', `${MAPS}/a?fieldManager=bert`, { data: { more: 'x' } }, MERGE);
    await stage.api.ok('PATCH', `${MAPS}/a?fieldManager=carl`, { data: { more: 'x' } }, MERGE);
    await stage.api.ok('DELETE', `${MAPS}/a`);
    const both = ['anna', 'bert'];
    t.deepEqual(
      hook.asked.map(({ object, oldObject }) => [managersOf(object), managersOf(oldObject)]),
      [
        [['anna'], undefined],
        [both, ['anna']],
        [both, both],
        [undefined, both],
      ],
    );
    t.deepEqual(hook.asked[0].object.metadata.managedFields, created.metadata.managedFields);
    t.deepEqual(hook.asked[1].object.metadata.managedFields, patched.metadata.managedFields);
  });

test("a webhook's changes to managedFields are stored", async (t) => {
  const hook = await webhookServer(t, {
    '/renaming': patching({ op: 'replace', path: '/metadata/managedFields/0/manager', value: 'company' }),
    '/removing': patching({ op: 'remove', path: '/metadata/managedFields' }),
  });
  const stage = await WebhookStage.start(t);
  const selecting = (hook: string) => ({ path: `/${hook}`, objectSelector: { matchLabels: { hook } } });
  await stage.register('Mutating', hook, selecting('renaming'), selecting('removing'));
  for (const [name, managers] of [
    ['renaming', ['company']],
    ['removing', undefined],
  ] as const) {
    const labels = { hook: name };
    const created = await stage.api.ok('POST', `${MAPS}?fieldManager=anna`, { metadata: { name, labels } });
    t.deepEqual(managersOf(created), managers && [...managers], name);
    await stage.create(`later-${name}`, { key: 'value' }, '?fieldManager=anna');
    const later = `${MAPS}/later-${name}`;
    await stage.api.ok('PATCH', `${later}?fieldManager=anna`, { metadata: { labels } }, MERGE);
    t.deepEqual(managersOf(await stage.api.ok('GET', later)), managers && [...managers], name);
  }
});

test('server-side apply keeps its field ownership when a webhook mutates a custom resource or a Service', async (t) => {
  const hook = await webhookServer(t, {
    '/': patching({ op: 'add', path: '/metadata/labels', value: { by: 'hook' } }),
  });
  const stage = await WebhookStage.start(t, { controllers: ['customresourcedefinition-names-controller'] });
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const versions = [{ name: 'v1', served: true, storage: true, schema }];
  await stage.api.ok('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
    metadata: { name: 'lamps.example.com' },
    spec: { group: 'example.com', scope: 'Namespaced', names: { plural: 'lamps', kind: 'Lamp' }, versions },
  });
  const lamps = '/apis/example.com/v1/namespaces/default/lamps';
  await stage.api.until(async () => (await stage.api.request('GET', lamps)).status === 200);
  const rules = [{ operations: ['*'], apiGroups: ['*'], apiVersions: ['v1'], resources: ['lamps', 'services'] }];
  await stage.register('Mutating', hook, { rules });
  const headers = { 'content-type': 'application/apply-patch+yaml' };
  for (const [collection, apiVersion, kind] of [
    [lamps, 'example.com/v1', 'Lamp'],
    ['/api/v1/namespaces/default/services', 'v1', 'Service'],
  ])
    for (const port of [80, 81]) {
      const applied = { apiVersion, kind, metadata: { name: 'a' }, spec: { ports: [{ port }] } };
      const { metadata } = await stage.api.ok('PATCH', `${collection}/a?fieldManager=anna`, applied, headers);
      const entries = metadata.managedFields.map(({ manager, operation, fieldsV1 }: any) => [
        manager,
        operation,
        Object.keys(fieldsV1),
      ]);
      t.deepEqual([metadata.labels, entries], [{ by: 'hook' }, [['anna', 'Apply', ['f:spec']]]], `${kind} ${port}`);
    }
});
