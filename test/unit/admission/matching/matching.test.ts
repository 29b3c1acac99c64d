import test from 'ava';
import { ObjectLookup } from '../../../../runtime/writes/object-lookup.js';
import { isExemptFromRules, findMatchingVersion } from '../../../../admission/matching/match-rules.js';
import { matchesSelectors } from '../../../../admission/matching/match-selectors.js';
import type { AdmissionRequest, Operation } from '../../../../runtime/writes/admission-plugin.js';
import { KindCatalog } from '../../../../runtime/kinds/kind-catalog.js';
import { hiddenKinds, kinds } from '../../../../schemas/kind-registry.js';
import { startStage } from '../../../harness/stage/stage.js';

const catalog = new KindCatalog(kinds, hiddenKinds);

/**
 * The group and version in which a rule for all operations matches a write to `resource`, such as
 * `apps/v1/deployments/scale`.
 */
function meant(rule: object, resource: string, operation: Operation = 'CREATE', name?: string, matchPolicy?: string) {
  const [group = '', version = '', plural = '', subresource = ''] = resource.split('/');
  const definition = catalog.byResource(group, version, plural)!;
  const rules = [{ operations: ['*' as const], apiGroups: ['*'], apiVersions: ['*'], resources: ['*'], ...rule }];
  const write = { definition, operation, subresource };
  const found = findMatchingVersion({ rules, matchPolicy }, write, catalog.versionsOf(definition.type), name);
  return found && `${found.group}/${found.version}`;
}

const PODS = '/v1/pods';

test('a rule matches the resources and subresources that it names, and pods/* also matches pods', (t) => {
  const all = [PODS, '/v1/pods/status', 'apps/v1/deployments/status', 'apps/v1/deployments'];
  const means = (...resources: string[]) => all.filter((resource) => meant({ resources }, resource) !== undefined);
  t.deepEqual(means('pods'), [PODS]);
  t.deepEqual(means('pods/status'), ['/v1/pods/status']);
  t.deepEqual(means('pods/*'), [PODS, '/v1/pods/status']);
  t.deepEqual(means('*/status'), ['/v1/pods/status', 'apps/v1/deployments/status']);
  t.deepEqual(means('*'), [PODS, 'apps/v1/deployments']);
  t.deepEqual(means('*/*'), all);
});

test('a rule matches only its operations, groups, scope and resource names', (t) => {
  t.is(meant({ operations: ['UPDATE'] }, PODS), undefined);
  t.is(meant({ operations: ['UPDATE'] }, PODS, 'UPDATE'), '/v1');
  t.is(meant({ apiGroups: ['apps'] }, PODS), undefined);
  t.is(meant({ scope: 'Cluster' }, PODS), undefined);
  t.is(meant({ scope: 'Cluster' }, '/v1/namespaces'), '/v1');
  t.is(meant({ scope: 'Namespaced' }, '/v1/namespaces'), undefined);
  t.is(meant({ resourceNames: ['a'] }, PODS, 'CREATE', 'b'), undefined);
  t.is(meant({ resourceNames: ['a'] }, PODS, 'CREATE', 'a'), '/v1');
  t.is(meant({ resourceNames: ['a'] }, PODS), '/v1', 'the name is not known yet');
});

test('matchPolicy Equivalent matches a rule for another version, and returns that version', (t) => {
  const scalers = 'autoscaling/v2/horizontalpodautoscalers';
  const rule = { apiGroups: ['autoscaling'], apiVersions: ['v1'], resources: ['horizontalpodautoscalers'] };
  t.is(meant(rule, scalers, 'CREATE', undefined, 'Equivalent'), 'autoscaling/v1');
  t.is(meant(rule, scalers, 'CREATE', undefined, 'Exact'), undefined);
  t.is(meant({ ...rule, apiVersions: ['*'] }, scalers, 'CREATE', undefined, 'Equivalent'), 'autoscaling/v2');
});

test('reviews and hidden kinds are exempt from rules', (t) => {
  const isBeyond = (type: string) => isExemptFromRules(catalog.byType(type)!, catalog.versionsOf(type));
  t.true(isBeyond('tokenreviews.authentication.k8s.io'));
  t.true(isBeyond('subjectaccessreviews.authorization.k8s.io'));
  t.true(isBeyond('nodeports.troupe.dev'));
  t.false(isBeyond('pods'));
});

const FOR_TESTS = { namespaceSelector: { matchLabels: { stage: 'test' } } };
const aRequest = (type: string, key: string, labels: Record<string, string>, more: Partial<AdmissionRequest> = {}) => ({
  id: '1',
  key,
  definition: catalog.byType(type)!,
  operation: 'CREATE' as const,
  subresource: '',
  originator: { username: 'anna', groups: [], class: 'user' as const },
  dryRun: false,
  options: {},
  warnings: [],
  object: {
    apiVersion: 'v1',
    kind: 'Any',
    metadata: { name: key, uid: '', resourceVersion: '', creationTimestamp: '', labels },
  },
  ...more,
});

test('namespaceSelector uses the labels of the namespace, or the new labels of a Namespace being written', async (t) => {
  const { controlPlane } = await startStage();
  t.teardown(() => controlPlane.stop());
  const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'lab', labels: { stage: 'test' } } };
  await controlPlane.ensure([namespace]);
  const known = new ObjectLookup(controlPlane.caches);
  const isOfTests = (request: AdmissionRequest) => matchesSelectors(FOR_TESTS, request, known);
  t.true(await isOfTests(aRequest('pods', 'lab/a', {})));
  t.false(await isOfTests(aRequest('pods', 'default/a', { stage: 'test' })));
  t.true(await isOfTests(aRequest('nodes', 'a', {})), 'a cluster-scoped object always matches');
  t.true(await isOfTests(aRequest('namespaces', 'new', { stage: 'test' })));
  t.false(await isOfTests(aRequest('namespaces', 'lab', {}, { operation: 'UPDATE' })));
  t.true(await isOfTests(aRequest('namespaces', 'lab', {}, { operation: 'DELETE' })));
  await t.throwsAsync(async () => isOfTests(aRequest('pods', 'gone/a', {})), {
    message: 'namespaces "gone" not found',
  });
});

test('objectSelector matches the labels of the new or the old object', async (t) => {
  const { controlPlane } = await startStage();
  t.teardown(() => controlPlane.stop());
  const known = new ObjectLookup(controlPlane.caches);
  const selectors = { objectSelector: { matchLabels: { app: 'web' } } };
  const before = aRequest('pods', 'default/a', { app: 'web' });
  const isWeb = (request: AdmissionRequest) => matchesSelectors(selectors, request, known);
  t.true(await isWeb(before));
  t.true(await isWeb(aRequest('pods', 'default/a', {}, { oldObject: before.object })));
  t.false(await isWeb(aRequest('pods', 'default/a', {}, { oldObject: aRequest('pods', 'default/a', {}).object })));
});
