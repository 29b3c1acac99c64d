import test from 'ava';
import type { AccessAttributes } from '../../../../../gateway/access/authorizer.js';
import { RbacStage } from '../../../../harness/stage/rbac-stage.js';
import type { ModelObject } from '../../../../reference/model/rbac-model.js';

const JANE = { name: 'jane', groups: ['dev'] };
const READ = { apiGroups: [''], resources: ['pods'], verbs: ['get'] };
const ROLE: ModelObject = { kind: 'ClusterRole', metadata: { name: 'reader' }, rules: [READ] };

const binding = (subject: object, namespace?: string, role = 'reader'): ModelObject => ({
  kind: namespace ? 'RoleBinding' : 'ClusterRoleBinding',
  metadata: { name: 'b', ...(namespace && { namespace }) },
  roleRef: { kind: 'ClusterRole', name: role },
  subjects: [subject as never],
});

const get = (asked: Partial<AccessAttributes> = {}): AccessAttributes => ({
  user: JANE,
  verb: 'get',
  group: '',
  version: 'v1',
  resource: 'pods',
  subresource: undefined,
  namespace: 'default',
  name: 'web',
  ...asked,
});

test('a decision names the binding that allows the request, in the Kubernetes format', async (t) => {
  const everywhere = await RbacStage.with(ROLE, binding({ kind: 'Group', name: 'dev' }));
  t.deepEqual(everywhere.authorizer.authorize(get()), {
    allowed: true,
    reason: 'RBAC: allowed by ClusterRoleBinding "b" of ClusterRole "reader" to Group "dev"',
  });
  const there = await RbacStage.with(ROLE, binding({ kind: 'ServiceAccount', name: 'ci' }, 'default'));
  const user = { name: 'system:serviceaccount:default:ci', groups: [] };
  t.is(
    there.authorizer.authorize(get({ user })).reason,
    'RBAC: allowed by RoleBinding "b/default" of ClusterRole "reader" to ServiceAccount "ci/default"',
  );
});

test('a denial has no reason unless a binding refers to a missing role', async (t) => {
  const stage = await RbacStage.with(ROLE);
  t.deepEqual(stage.authorizer.authorize(get()), { allowed: false, reason: '' });
  stage.put(binding({ kind: 'User', name: 'jane' }, undefined, 'gone'));
  const reason = 'clusterrole.rbac.authorization.k8s.io "gone" not found';
  t.deepEqual(stage.authorizer.authorize(get()), { allowed: false, reason: `RBAC: ${reason}` });
  t.is(stage.authorizer.rulesFor(JANE, 'default').evaluationError, reason);
});

test('system:masters needs no role, and other requests fail until roles are loaded', async (t) => {
  const { authorizer } = new RbacStage();
  t.true(authorizer.authorize(get({ user: { name: 'root', groups: ['system:masters'] } })).allowed);
  t.throws(() => authorizer.authorize(get()), { message: 'roles are not loaded yet' });
});

test('a resource name that contains a slash does not match a subresource rule', async (t) => {
  const rules = [{ apiGroups: ['*'], resources: ['*/log'], verbs: ['get'] }];
  const stage = await RbacStage.with({ ...ROLE, rules }, binding({ kind: 'User', name: 'jane' }));
  t.true(stage.authorizer.authorize(get({ subresource: 'log' })).allowed);
  t.false(stage.authorizer.authorize(get({ resource: 'pods/log' })).allowed);
});

test('a rules review lists both namespaced and cluster-wide rules', async (t) => {
  const jane = { kind: 'User', name: 'jane' };
  const paths = { nonResourceURLs: ['/api'], verbs: ['get'] };
  const named = { ...READ, resourceNames: ['web'] };
  const own: ModelObject = { kind: 'ClusterRole', metadata: { name: 'own' }, rules: [named] };
  const stage = await RbacStage.with(
    { ...ROLE, rules: [READ, paths] },
    own,
    binding(jane),
    binding(jane, 'default', 'own'),
  );
  const { authorizer } = stage;
  t.deepEqual(authorizer.rulesFor(JANE, 'default'), {
    resourceRules: [READ, named],
    nonResourceRules: [paths],
    incomplete: false,
  });
  t.deepEqual(authorizer.rulesFor(JANE, 'other').resourceRules, [READ]);
});
