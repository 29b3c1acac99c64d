import test from 'ava';
import { kindByType } from '../../../../schemas/kind-registry.js';
import type { Patch } from '../../../../schemas/messages/resource.js';
import { ask as limits } from '../../../../schemas/limits.js';
import type { AdmissionPlugin } from '../../../../runtime/writes/admission-plugin.js';
import { pendingUpdate } from '../../../../runtime/writes/pending-update.js';
import { minimalObjects } from '../../../harness/fixtures/minimal-objects.js';
import { webhookServer } from '../../../harness/servers/webhook-server.js';
import { MAPS, WebhookStage } from '../../../harness/stage/webhook-stage.js';

const MERGE = { 'content-type': 'application/merge-patch+json' };
const POLICIES = '/apis/admissionregistration.k8s.io/v1/validatingadmissionpolic';
const COUNT = 60;
const USER = { username: 'u', groups: ['system:masters'], class: 'user' } as const;

/** Returns the number of requests that the object's actor got. */
async function annotateConcurrently({ api }: WebhookStage, type: string, key: string): Promise<number> {
  let attempts = 0;
  const client = api.stage.controlPlane.clientFor('gateway').as(USER);
  const counting = client.by((asks) => ({
    ask(parameters) {
      if (parameters.type === type && parameters.method !== 'read') attempts++;
      return asks.ask(parameters);
    },
  }));
  const annotate = (_: unknown, i: number) =>
    counting.patch(type, key, {
      patchType: 'merge',
      target: '',
      patch: { metadata: { annotations: { [`k${i}`]: '' } } },
    });
  await Promise.all(Array.from({ length: COUNT }, annotate));
  const { annotations = {} } = (await client.read(type, key))!.object.metadata;
  if (Object.keys(annotations).filter((name) => /^k\d+$/.test(name)).length !== COUNT)
    throw new Error('a patch was lost');
  return attempts;
}

async function bindPolicy({ api }: WebhookStage, matchResources?: object): Promise<void> {
  const [apiVersion, metadata] = ['admissionregistration.k8s.io/v1', { name: 'p' }];
  const resourceRules = [{ operations: ['UPDATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['configmaps'] }];
  const policy = { matchConstraints: { resourceRules }, validations: [{ expression: 'true' }] };
  await api.ok('POST', `${POLICIES}ies`, { apiVersion, kind: 'ValidatingAdmissionPolicy', metadata, spec: policy });
  const spec = { policyName: 'p', validationActions: ['Deny'], matchResources };
  await api.ok('POST', `${POLICIES}ybindings`, {
    apiVersion,
    kind: 'ValidatingAdmissionPolicyBinding',
    metadata,
    spec,
  });
}

for (const kind of ['Mutating', 'Validating'] as const) {
  test(`concurrent patches call a ${kind.toLowerCase()} webhook at most three times each`, async (t) => {
    const [stage, server] = [await WebhookStage.start(t), await webhookServer(t, {})];
    await stage.create('a');
    await stage.register(kind, server, {});
    await annotateConcurrently(stage, 'configmaps', 'default/a');
    t.true(server.asked.length >= COUNT && server.asked.length <= 3 * COUNT, `${server.asked.length} calls`);
  });
}

test('concurrent patches under a policy take at most three attempts each', async (t) => {
  const stage = await WebhookStage.start(t);
  await stage.create('a');
  await bindPolicy(stage);
  const attempts = await annotateConcurrently(stage, 'configmaps', 'default/a');
  t.true(attempts > COUNT && attempts <= 3 * COUNT, `${attempts} attempts`);
});

test('webhooks and policies for other namespaces make no patch conditional', async (t) => {
  const [stage, server] = [await WebhookStage.start(t), await webhookServer(t, {})];
  const namespaceSelector = { matchLabels: { team: 'a' } };
  await stage.register('Mutating', server, { namespaceSelector });
  await stage.register('Validating', server, { namespaceSelector });
  await bindPolicy(stage, { namespaceSelector });
  await stage.create('a');
  t.is(await annotateConcurrently(stage, 'configmaps', 'default/a'), COUNT);
  await stage.api.ok('PATCH', '/api/v1/namespaces/default', { metadata: { labels: { team: 'a' } } }, MERGE);
  await stage.api.ok('PATCH', `${MAPS}/a`, { data: { a: 'b' } }, MERGE);
  t.is(server.asked.length, 2);
});

test('no built-in plugin makes the patch of an unrelated annotation conditional', async (t) => {
  const stage = await WebhookStage.start(t);
  const client = stage.api.stage.controlPlane.clientFor('test');
  for (const type of [
    'configmaps',
    'pods',
    'services',
    'namespaces',
    'nodes',
    'deployments.apps',
    'persistentvolumeclaims',
  ]) {
    const { group, version, kind, namespaced } = kindByType(type)!;
    const metadata = { name: 'x', ...(namespaced && { namespace: 'default' }) };
    await client.create(type, {
      ...minimalObjects[type],
      apiVersion: group ? `${group}/${version}` : version,
      kind,
      metadata,
    });
    t.is(await annotateConcurrently(stage, type, namespaced ? 'default/x' : 'x'), COUNT, type);
  }
});

test('a retry whose webhook never answers holds up the other patches only for one turn', async (t) => {
  const stuck = Promise.withResolvers<void>();
  const seen = new Set<string>();
  let isStuck = false;
  const plugin: AdmissionPlugin = {
    name: 'Stuck',
    isExternal: true,
    handles: ({ definition, operation }) => definition.type === 'configmaps' && operation === 'UPDATE',
    async check({ id }) {
      const isRetry = seen.has(id);
      seen.add(id);
      if (!isRetry || isStuck) return;
      isStuck = true;
      await stuck.promise;
    },
  };
  const stage = await WebhookStage.start(t, { plugins: [plugin] });
  await stage.create('a');
  let finished = 0;
  const patches = ['a', 'b', 'c'].map((key) =>
    stage.api.ok('PATCH', `${MAPS}/a`, { data: { [key]: '' } }, MERGE).then(() => finished++),
  );
  await stage.api.until(() => isStuck);
  t.is(finished, 1);
  await stage.api.stage.clock.advance(limits.overtakenTurnMaxMs);
  await stage.api.until(() => finished === 2);
  stuck.resolve();
  await Promise.all(patches);
  t.deepEqual(Object.keys((await stage.api.ok('GET', `${MAPS}/a`)).data).sort(), ['a', 'b', 'c']);
});

test('a patch may change a field through its parents, its children and directives, but not through siblings', (t) => {
  const mayChange = (patchType: Patch['patchType'], patch: unknown) =>
    pendingUpdate(kindByType('pods')!, 'default/a', { patchType, patch, target: '', preconditions: {} }).mayChange(
      'metadata',
      'labels',
      'a/b',
    );
  for (const metadata of [
    null,
    { labels: null },
    { labels: { 'a/b': null } },
    { labels: { $patch: 'replace' } },
    { $retainKeys: [] },
  ])
    t.true(mayChange('strategic', { metadata }), JSON.stringify(metadata));
  for (const path of ['', '/metadata', '/metadata/labels/a~1b', '/metadata/labels/a~1b/c', 'x/metadata']) {
    t.true(mayChange('json', [{ op: 'remove', path }]), path);
    t.true(mayChange('json', [{ op: 'move', from: path, path: '/spec' }]), path);
  }
  t.true(mayChange('apply', {}));
  t.false(mayChange('merge', { metadata: { labels: { a: 'b' }, annotations: null }, spec: null }));
  t.false(mayChange('json', [{ op: 'copy', from: '/metadata/labels/a~1b', path: '/metadata/labels/a' }]));
});
