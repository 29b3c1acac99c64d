import test from 'ava';
import { defaultRoles } from '../../../../../schemas/kinds/access/default-roles.js';
import { reconcileDefaultRole } from '../../../../../schemas/kinds/access/reconcile-default-role.js';

const find = (kind: string, name: string): any =>
  structuredClone(defaultRoles().find((object) => object.kind === kind && object.metadata.name === name));
const expected = find('ClusterRole', 'system:node-proxier');

test('a default role regains missing rules, and keeps rules that users added or that cover a default', (t) => {
  const own = { verbs: ['get'], apiGroups: ['x.io'], resources: ['things'] };
  const everything = { verbs: ['*'], apiGroups: [''], resources: ['*'] };
  const others = expected.rules.filter(({ apiGroups }: any) => apiGroups.some((group: string) => group !== ''));
  const metadata = { name: expected.metadata.name, labels: { mine: 'yes' }, annotations: {} };
  const next = reconcileDefaultRole({ ...expected, metadata, rules: [own, everything] }, expected) as any;
  t.deepEqual(next.rules, [own, everything, ...others]);
  t.deepEqual(next.metadata.labels, { 'kubernetes.io/bootstrapping': 'rbac-defaults', mine: 'yes' });
  t.is(reconcileDefaultRole(next, expected), next, 'a second reconciliation changes nothing');
});

test('unmodified defaults and roles with autoupdate=false are left unchanged', (t) => {
  for (const object of defaultRoles()) t.is(reconcileDefaultRole(object as any, structuredClone(object)), object);
  const annotations = { 'rbac.authorization.kubernetes.io/autoupdate': 'false' };
  const kept = { ...expected, metadata: { name: 'x', annotations }, rules: [] };
  t.is(reconcileDefaultRole(kept, expected), kept);
});

test('a default binding regains its subjects, and is recreated if its roleRef differs', (t) => {
  const binding = find('ClusterRoleBinding', 'system:basic-user');
  const mine = { kind: 'User', name: 'me', apiGroup: 'rbac.authorization.k8s.io' };
  const next = reconcileDefaultRole({ ...binding, subjects: [mine] }, binding) as any;
  t.deepEqual(next.subjects, [mine, ...binding.subjects]);
  const other = { ...binding, roleRef: { ...binding.roleRef, name: 'admin' } };
  t.is(reconcileDefaultRole(other, binding), binding);
});
