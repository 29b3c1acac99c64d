import test, { type ExecutionContext } from 'ava';
import { EscalationCheck } from '../../../../../gateway/access/rbac/escalation-check.js';
import { RbacAuthorizer } from '../../../../../gateway/access/rbac/rbac-authorizer.js';
import { LiveViews } from '../../../../../runtime/views/live-views.js';
import { ApiStage } from '../../../../harness/stage/api-stage.js';

const ROLES = '/apis/rbac.authorization.k8s.io/v1';
const JANE = { 'impersonate-user': 'jane' };
const GRANTING = { apiGroups: ['rbac.authorization.k8s.io'], resources: ['*'], verbs: ['create', 'update', 'patch'] };
const READING = { apiGroups: [''], resources: ['pods'], verbs: ['get', 'list'] };
const NOT_HELD =
  'user "jane" (groups=["system:authenticated"]) is attempting to grant RBAC permissions not currently held:';

/** Jane may write roles and read pods. */
async function start(t: ExecutionContext, ...more: object[]) {
  const authorizer = new RbacAuthorizer();
  const api = await ApiStage.start(t, { plugins: [new EscalationCheck(authorizer)], authorizer });
  await authorizer.follow(new LiveViews(api.stage.controlPlane.caches));
  await api.ok('POST', `${ROLES}/clusterroles`, { metadata: { name: 'own' }, rules: [GRANTING, READING, ...more] });
  const subjects = [{ kind: 'User', name: 'jane' }];
  const roleRef = { kind: 'ClusterRole', name: 'own' };
  await api.ok('POST', `${ROLES}/clusterrolebindings`, { metadata: { name: 'own' }, roleRef, subjects });
  const asJane = async (method: string, path: string, body: object, headers = {}) => {
    const answer = await api.request(method, `${ROLES}/${path}`, body, { ...JANE, ...headers });
    return answer.status < 300 ? answer.status : `${answer.status} ${answer.body.message}`;
  };
  return { api, asJane };
}

const aRole = (name: string, ...rules: object[]) => ({ metadata: { name }, rules });
const aBinding = (name: string, role: string) => ({ metadata: { name }, roleRef: { kind: 'ClusterRole', name: role } });

test('a role may grant only permissions that its author holds, and the error lists the missing ones', async (t) => {
  const { api, asJane } = await start(t);
  t.is(await asJane('POST', 'clusterroles', aRole('less', { ...READING, verbs: ['get'] })), 201);
  const more = { ...READING, resources: ['secrets', 'pods'], verbs: ['get', 'delete', 'watch'] };
  const paths = { nonResourceURLs: ['/metrics'], verbs: ['get'] };
  const lines = [
    '{APIGroups:[""], Resources:["pods"], Verbs:["delete" "watch"]}',
    '{APIGroups:[""], Resources:["secrets"], Verbs:["get" "delete" "watch"]}',
    '{NonResourceURLs:["/metrics"], Verbs:["get"]}',
  ];
  const why = `403 clusterroles.rbac.authorization.k8s.io "more" is forbidden: ${NOT_HELD}\n${lines.join('\n')}`;
  t.is(await asJane('POST', 'clusterroles', aRole('more', more, paths)), why);
  await api.ok('POST', `${ROLES}/clusterroles`, aRole('more'));
  t.is(await asJane('PUT', 'clusterroles/more', aRole('more', more, paths)), why);
  const patch = { 'content-type': 'application/merge-patch+json' };
  t.is(await asJane('PATCH', 'clusterroles/more', { rules: [more, paths] }, patch), why);
});

test('a binding requires all permissions of its role, or the bind verb in that namespace', async (t) => {
  const { api, asJane } = await start(t);
  await api.ok('POST', `${ROLES}/clusterroles`, aRole('admin', { apiGroups: ['*'], resources: ['*'], verbs: ['*'] }));
  const bindings = 'namespaces/default/rolebindings';
  const why = `${NOT_HELD}\n{APIGroups:["*"], Resources:["*"], Verbs:["*"]}`;
  t.is(
    await asJane('POST', bindings, aBinding('b', 'admin')),
    `403 rolebindings.rbac.authorization.k8s.io "b" is forbidden: ${why}`,
  );
  t.is(
    await asJane('POST', bindings, aBinding('b', 'gone')),
    '404 clusterrole.rbac.authorization.k8s.io "gone" not found',
  );
  const bind = { apiGroups: [GRANTING.apiGroups[0]], resources: ['clusterroles'], verbs: ['bind'] };
  await api.ok('POST', `${ROLES}/namespaces/default/roles`, aRole('binder', { ...bind, resourceNames: ['admin'] }));
  const subjects = [{ kind: 'User', name: 'jane' }];
  const binder = { metadata: { name: 'binder' }, roleRef: { kind: 'Role', name: 'binder' }, subjects };
  await api.ok('POST', `${ROLES}/${bindings}`, binder);
  t.is(await asJane('POST', bindings, aBinding('b', 'admin')), 201);
  t.regex(String(await asJane('POST', 'clusterrolebindings', aBinding('b', 'admin'))), /^403 /);
});

test('the escalate verb allows any role, and aggregationRule otherwise requires cluster-admin', async (t) => {
  const everything = { apiGroups: ['*'], resources: ['*'], verbs: ['*'] };
  const rule = { clusterRoleSelectors: [{ matchLabels: { a: 'b' } }] };
  const { asJane } = await start(t);
  t.is(
    await asJane('POST', 'clusterroles', { ...aRole('whole'), aggregationRule: rule }),
    '403 clusterroles.rbac.authorization.k8s.io "whole" is forbidden: must have cluster-admin privileges to use the aggregationRule',
  );
  const other = await start(t, { ...GRANTING, verbs: ['escalate'] });
  t.is(await other.asJane('POST', 'clusterroles', { ...aRole('whole', everything), aggregationRule: rule }), 201);
});

test('the finalizers of a role can be changed without holding its permissions, but not its labels', async (t) => {
  const { api, asJane } = await start(t);
  await api.ok('POST', `${ROLES}/clusterroles`, aRole('more', { ...READING, verbs: ['delete'] }));
  const patch = { 'content-type': 'application/merge-patch+json' };
  const change = (metadata: object) => asJane('PATCH', 'clusterroles/more', { metadata }, patch);
  t.is(await change({ finalizers: ['example.com/wait'] }), 200);
  t.regex(String(await change({ labels: { a: 'b' } })), /^403 .*not currently held/);
});

test('rules that expand to too many permissions to check are rejected', async (t) => {
  const many = Array.from({ length: 200 }, (_, i) => `v${i}`);
  const { asJane } = await start(t);
  const said = await asJane('POST', 'clusterroles', aRole('huge', { apiGroups: many, resources: many, verbs: many }));
  t.regex(String(said), /its rules expand to 8000000 individual permissions, which is too many to check$/);
});

test('an update or apply that creates an object requires the create permission', async (t) => {
  const { api } = await start(t, { apiGroups: [''], resources: ['services'], verbs: ['update', 'patch'] });
  const path = '/api/v1/namespaces/default/services/web';
  const web = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec: { ports: [{ port: 80 }] } };
  const why =
    'services "web" is forbidden: User "jane" cannot create resource "services" in API group "" in the namespace "default"';
  const apply = { 'content-type': 'application/apply-patch+yaml' };
  const asJane = async (method: string, headers = {}) => {
    const query = method === 'PATCH' ? '?fieldManager=test' : '';
    const { status, body } = await api.request(method, `${path}${query}`, web, { ...JANE, ...headers });
    return status < 300 ? status : body.message;
  };
  t.is(await asJane('PUT'), why);
  t.is(await asJane('PATCH', apply), why);
  await api.ok('PUT', path, web);
  t.is(await asJane('PATCH', apply), 200);
});
