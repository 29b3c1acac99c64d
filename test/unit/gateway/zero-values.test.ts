import test from 'ava';
import { MERGE_PATCH } from '../../reference/oracle/api-server/api-client.js';
import { minimalObjects } from '../../harness/fixtures/minimal-objects.js';
import { patching, webhookServer } from '../../harness/servers/webhook-server.js';
import { WebhookStage } from '../../harness/stage/webhook-stage.js';

const SETS = '/apis/apps/v1/namespaces/default/statefulsets';
const CRON_JOBS = '/apis/batch/v1/namespaces/default/cronjobs';
const ROLES = '/apis/rbac.authorization.k8s.io/v1/namespaces/default/roles';
const POLICIES = '/apis/networking.k8s.io/v1/namespaces/default/networkpolicies';
const ADMISSION = '/apis/admissionregistration.k8s.io/v1';
const metadata = { name: 'a' };
const set = { metadata, spec: { ...(minimalObjects['statefulsets.apps']!['spec'] as object), serviceName: undefined } };
const cronJob = { metadata, spec: minimalObjects['cronjobs.batch']!['spec'] };
const addLabels = { op: 'add', path: '/spec/jobTemplate/metadata/labels', value: { a: 'b' } };
const ruleFor = (group: string, resource: string) => ({
  operations: ['*'],
  apiGroups: [group],
  apiVersions: ['v1'],
  resources: [resource],
});

test('writes, reads, lists, tables and watches return the fields that Kubernetes always returns', async (t) => {
  const { api } = await WebhookStage.start(t);
  const table = { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' };
  const returned = [
    await api.ok('POST', `${SETS}?dryRun=All`, set),
    await api.ok('POST', SETS, set),
    await api.ok('GET', `${SETS}/a`),
    (await api.ok('GET', SETS)).items[0],
    (await api.ok('GET', `${SETS}?includeObject=Object`, undefined, table)).rows[0].object,
  ];
  for (const { spec } of returned) t.is(spec.serviceName, '');
  const sink = await api.watch(`${SETS}?watch=true`);
  await api.until(() => sink.events.length > 0);
  t.is(sink.events[0]!.object.spec.serviceName, '');
});

test('sending or omitting a zero value changes neither the generation nor the resourceVersion', async (t) => {
  const { api } = await WebhookStage.start(t);
  const created = await api.ok('POST', SETS, set);
  t.deepEqual(await api.ok('PUT', `${SETS}/a`, created), created);
  const policy = await api.ok('POST', POLICIES, { metadata, spec: { podSelector: {} } });
  const patch = { spec: { podSelector: null } };
  t.deepEqual(await api.ok('PATCH', `${POLICIES}/a`, patch, { 'content-type': MERGE_PATCH }), policy);
});

test('a JSON patch finds the parents that Kubernetes always returns', async (t) => {
  const { api } = await WebhookStage.start(t);
  await api.ok('POST', CRON_JOBS, cronJob);
  const { spec } = await api.ok('PATCH', `${CRON_JOBS}/a`, [addLabels], {
    'content-type': 'application/json-patch+json',
  });
  t.deepEqual(spec.jobTemplate.metadata, { labels: { a: 'b' } });
});

test('a webhook sees and can patch them', async (t) => {
  const stage = await WebhookStage.start(t);
  const server = await webhookServer(t, { '/': patching(addLabels) });
  await stage.register('Mutating', server, { rules: [ruleFor('batch', 'cronjobs')] });
  const { spec } = await stage.api.ok('POST', CRON_JOBS, cronJob);
  t.deepEqual(server.asked[0].object.spec.jobTemplate.metadata, {});
  t.deepEqual(spec.jobTemplate.metadata, { labels: { a: 'b' } });
});

test('an admission policy sees the rules of an empty Role as null', async (t) => {
  const { api } = await WebhookStage.start(t);
  const matchConstraints = { resourceRules: [ruleFor('rbac.authorization.k8s.io', 'roles')] };
  const validations = [{ expression: 'object.rules == null' }];
  await api.ok('POST', `${ADMISSION}/validatingadmissionpolicies`, {
    metadata,
    spec: { matchConstraints, validations },
  });
  const binding = { policyName: 'a', validationActions: ['Deny'] };
  await api.ok('POST', `${ADMISSION}/validatingadmissionpolicybindings`, { metadata, spec: binding });
  const rules = [{ apiGroups: [''], resources: ['pods'], verbs: ['get'] }];
  await api.until(async () => (await api.request('POST', `${ROLES}?dryRun=All`, { metadata, rules })).status === 422);
  t.is((await api.ok('POST', ROLES, { metadata })).rules, null);
});
