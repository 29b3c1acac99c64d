/** Admission webhooks over real TLS, called for writes through the API. */
import test from 'ava';
import { patching, webhookServer } from '../../harness/servers/webhook-server.js';
import { MAPS, WebhookStage } from '../../harness/stage/webhook-stage.js';
import { waitFor } from '../../harness/deadlines.js';

const FOR_PODS = { rules: [{ operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['pods'] }] };
const aPod = (name: string) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name },
  spec: { containers: [{ name: 'c', image: 'i' }] },
});
const PODS = '/api/v1/namespaces/default/pods';

test('a validating webhook denies a ConfigMap and a pod with its own message, code and reason', async (t) => {
  const hook = await webhookServer(t, {
    '/maps': { allowed: false, status: { message: 'no maps here', code: 403, reason: 'Forbidden' } },
    '/pods': { allowed: false },
  });
  const stage = await WebhookStage.start(t);
  await stage.register('Validating', hook, { path: '/maps' }, { path: '/pods', ...FOR_PODS });
  const { status, body } = await stage.create('a');
  const message = 'admission webhook "hook-0.example.com" denied the request: no maps here';
  t.like({ status, ...body }, { status: 'Failure', code: 403, reason: 'Forbidden', message });
  const pod = await stage.api.request('POST', PODS, aPod('a'));
  t.deepEqual(
    [pod.status, pod.body.message],
    [400, 'admission webhook "hook-1.example.com" denied the request without explanation'],
  );
  t.is((await stage.api.request('GET', `${MAPS}/a`)).status, 404);
  t.deepEqual(hook.called, ['/maps?timeout=10s', '/pods?timeout=10s']);
});

test('a mutating webhook changes a ConfigMap and a pod, and defaults are applied afterwards', async (t) => {
  const container = { name: 'added', image: 'b', ports: [{ containerPort: 80 }] };
  const hook = await webhookServer(t, {
    '/maps': patching({ op: 'add', path: '/data/by', value: 'hook' }),
    '/pods': patching({ op: 'add', path: '/spec/initContainers', value: [container] }),
  });
  const stage = await WebhookStage.start(t);
  await stage.register('Mutating', hook, { path: '/maps' }, { path: '/pods', ...FOR_PODS });
  t.deepEqual((await stage.create('a', { key: 'value' })).body.data, { key: 'value', by: 'hook' });
  const { body } = await stage.api.request('POST', PODS, aPod('a'));
  t.like(body.spec.initContainers[0], { name: 'added', terminationMessagePolicy: 'File' });
  t.is(body.spec.initContainers[0].ports[0].protocol, 'TCP');
});

test('a webhook behind a Service is called through it, and receives the complete request', async (t) => {
  const hook = await webhookServer(t, {});
  const stage = await WebhookStage.start(t);
  const { port, caBundle } = hook;
  await stage.api.ok('POST', '/api/v1/namespaces/default/services', {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'hook' },
    spec: { type: 'ExternalName', externalName: 'localhost', ports: [{ port }] },
  });
  const clientConfig = { service: { namespace: 'default', name: 'hook', path: '/x', port }, caBundle };
  await stage.register('Validating', hook, { clientConfig });
  t.is((await stage.create('a', { key: 'value' }, '?dryRun=All&fieldManager=anna&fieldValidation=Strict')).status, 201);
  const [{ uid, object, ...asked }] = hook.asked;
  t.truthy(uid);
  t.like(object, { apiVersion: 'v1', kind: 'ConfigMap', data: { key: 'value' } });
  const [kind, resource] = [
    { group: '', version: 'v1', kind: 'ConfigMap' },
    { group: '', version: 'v1', resource: 'configmaps' },
  ];
  t.deepEqual(asked, {
    kind,
    resource,
    requestKind: kind,
    requestResource: resource,
    name: 'a',
    namespace: 'default',
    operation: 'CREATE',
    userInfo: asked.userInfo,
    oldObject: null,
    dryRun: true,
    options: {
      kind: 'CreateOptions',
      apiVersion: 'meta.k8s.io/v1',
      dryRun: ['All'],
      fieldManager: 'anna',
      fieldValidation: 'Strict',
    },
  });
  t.true(asked.userInfo.groups.includes('system:authenticated'));
  t.deepEqual(hook.called, ['/x?timeout=10s']);
});

test("a failed call fails the write with Kubernetes' message, unless the failure policy is Ignore", async (t) => {
  const hook = await webhookServer(t, {
    '/broken': (response) => response.writeHead(500).end('I am ill'),
    '/liar': (response, { kind, apiVersion }) =>
      response.end(JSON.stringify({ kind, apiVersion, response: { uid: 'another', allowed: true } })),
    '/stranger': (response, { apiVersion, request }) =>
      response.end(JSON.stringify({ kind: 'TokenReview', apiVersion, response: { uid: request.uid, allowed: true } })),
    '/endless': (response) => response.end(Buffer.alloc(10 * 1024 * 1024, ' ')),
    '/patching': patching({ op: 'add', path: '/data/by', value: 'hook' }),
  });
  const stage = await WebhookStage.start(t);
  const place = `https://127.0.0.1:${hook.port}`;
  const whys = {
    '/broken': 'failed to call webhook: an error on the server ("I am ill") has prevented the request from succeeding',
    '/liar': /^received invalid webhook response: expected response.uid="[-0-9a-f]{36}", got "another"$/,
    '/stranger':
      'received invalid webhook response: expected webhook response of admission.k8s.io/v1, Kind=AdmissionReview, got admission.k8s.io/v1, Kind=TokenReview',
    '/endless': `failed to call webhook: Post "${place}/endless?timeout=10s": the response is larger than 8388608 bytes`,
    '/patching': 'received invalid webhook response: validating webhook may not return response.patch',
  };
  const selecting = (path: string, failurePolicy: string) => {
    const objectSelector = { matchLabels: { hook: path.slice(1), failurePolicy } };
    return { name: `${path.slice(1)}-${failurePolicy.toLowerCase()}.example.com`, path, objectSelector, failurePolicy };
  };
  const paths = Object.keys(whys);
  await stage.register(
    'Validating',
    hook,
    ...['Fail', 'Ignore'].flatMap((policy) => paths.map((path) => selecting(path, policy))),
  );
  for (const [path, why] of Object.entries(whys)) {
    const create = (failurePolicy: string) => {
      const metadata = { name: path.slice(1), labels: { hook: path.slice(1), failurePolicy } };
      return stage.api.request('POST', MAPS, { apiVersion: 'v1', kind: 'ConfigMap', metadata });
    };
    const { status, body } = await create('Fail');
    t.deepEqual([status, body.reason], [500, 'InternalError']);
    const before = `Internal error occurred: failed calling webhook "${path.slice(1)}-fail.example.com": `;
    t.true(body.message.startsWith(before));
    const said = body.message.slice(before.length);
    if (typeof why === 'string') t.is(said, why);
    else t.regex(said, why);
    t.is((await create('Ignore')).status, 201);
  }
});

test('a hanging webhook times out, and blocks no other write meanwhile', async (t) => {
  const held: (() => void)[] = [];
  const hook = await webhookServer(t, {
    '/hanging': () => {},
    '/slow': (response, { kind, apiVersion, request }) => {
      const answer = { kind, apiVersion, response: { uid: request.uid, allowed: true } };
      held.push(() => response.end(JSON.stringify(answer)));
    },
  });
  const stage = await WebhookStage.start(t);
  const selecting = (path: string) => ({ path, objectSelector: { matchLabels: { hook: path.slice(1) } } });
  const webhooks = [
    { ...selecting('/hanging'), timeoutSeconds: 1 },
    { ...selecting('/slow'), timeoutSeconds: 30 },
  ];
  await stage.register('Validating', hook, ...webhooks);
  const create = (name: string) => {
    const metadata = { name, labels: { hook: name } };
    return stage.api.request('POST', MAPS, { apiVersion: 'v1', kind: 'ConfigMap', metadata });
  };
  const slow = create('slow');
  const { message } = (await create('hanging')).body;
  t.true(message.endsWith(`Post "https://127.0.0.1:${hook.port}/hanging?timeout=1s": context deadline exceeded`));
  t.is((await create('fast')).status, 201);
  await waitFor(() => held.length > 0);
  t.is(held.length, 1);
  held[0]!(); // The slow write can complete only now.
  t.is((await slow).status, 201);
});

test("a patch that does not apply, or changes the object's identity, fails the write", async (t) => {
  const hook = await webhookServer(t, {
    '/nowhere': patching({ op: 'remove', path: '/data/none/deeper' }),
    '/typed': patching({ op: 'replace', path: '/data', value: 5 }),
    '/kind': patching({ op: 'replace', path: '/kind', value: 'Secret' }),
    '/moved': patching({ op: 'replace', path: '/metadata/namespace', value: 'kube-system' }),
    '/nothing': patching({ op: 'replace', path: '', value: [] }),
    '/text': { allowed: true, patchType: 'JSONPatch', patch: Buffer.from('{').toString('base64') },
  });
  const stage = await WebhookStage.start(t);
  const paths = ['/nowhere', '/typed', '/kind', '/moved', '/nothing', '/text'];
  const selecting = (path: string) => ({ path, objectSelector: { matchLabels: { hook: path.slice(1) } } });
  await stage.register('Mutating', hook, ...paths.map(selecting));
  for (const path of paths) {
    const metadata = { name: path.slice(1), labels: { hook: path.slice(1) } };
    const body = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { key: 'value' } };
    const answer = await stage.api.request('POST', MAPS, body);
    t.is(answer.status, path === '/moved' ? 400 : 500, `${path}: ${JSON.stringify(answer.body)}`);
  }
  t.is((await stage.api.ok('GET', MAPS)).items.length, 0);
  t.is((await stage.api.ok('GET', '/api/v1/namespaces/kube-system/configmaps')).items.length, 0);
});

test('a webhook is called only if its match conditions hold; a failing condition denies the write or skips the webhook', async (t) => {
  const hook = await webhookServer(t, { '/': { allowed: false } });
  const stage = await WebhookStage.start(t);
  const when = (expression: string, failurePolicy = 'Fail') => ({
    matchConditions: [{ name: 'one', expression }],
    failurePolicy,
  });
  const isNamed = (name: string) => `object.metadata.name == '${name}'`;
  await stage.register(
    'Validating',
    hook,
    when(isNamed('refused')),
    when(`${isNamed('unclear')} && object.data.none == 'x'`),
    when(`${isNamed('ignored')} && object.data.none == 'x'`, 'Ignore'),
  );
  t.is((await stage.create('other', { key: 'value' })).status, 201);
  t.is((await stage.create('refused', { key: 'value' })).status, 400);
  t.is((await stage.create('ignored', { key: 'value' })).status, 201);
  const { status, body } = await stage.create('unclear', { key: 'value' });
  t.is(status, 403);
  t.regex(body.message, /^configmaps "unclear" is forbidden: .*no such key: none/);
  t.is(hook.asked.length, 1);
});
