import test from 'ava';
import { clusterRole, role } from '../../../../../schemas/kinds/access/role.js';
import { clusterRoleBinding, roleBinding } from '../../../../../schemas/kinds/access/role-binding.js';
import { textsOf } from '../texts-of.js';

const metadata = { name: 'system:reader', creationTimestamp: '2026-01-01T00:00:00Z' };
const inNamespace = { ...metadata, namespace: 'default' };
const rule = { verbs: ['get'], apiGroups: [''], resources: ['pods'] };

test('a rule covers either resources or non-resource URLs, and only a ClusterRole may have URLs', (t) => {
  const of = (some: object) => textsOf(clusterRole.validate({ metadata, rules: [some] }));
  t.deepEqual(of(rule), []);
  t.deepEqual(of({ verbs: ['get'], nonResourceURLs: ['/healthz'] }), []);
  t.deepEqual(of({}), [
    'rules[0].verbs: Required value',
    'rules[0].apiGroups: Required value: resource rules must supply at least one api group',
    'rules[0].resources: Required value: resource rules must supply at least one resource',
  ]);
  t.deepEqual(of({ ...rule, nonResourceURLs: ['/x'] }), [
    'rules[0].nonResourceURLs: Invalid value: ["/x"]: rules cannot apply to both regular resources and non-resource URLs',
  ]);
  t.deepEqual(textsOf(role.validate({ metadata: inNamespace, rules: [{ verbs: ['get'], nonResourceURLs: ['/x'] }] })), [
    'rules[0].nonResourceURLs: Invalid value: ["/x"]: namespaced rules cannot apply to non-resource URLs',
  ]);
});

test('role names may contain colons but not slashes, and an aggregationRule needs selectors', (t) => {
  t.deepEqual(textsOf(clusterRole.validate({ metadata: { ...metadata, name: 'a/b%' }, aggregationRule: {} })), [
    `metadata.name: Invalid value: "a/b%": may not contain '/'`,
    `metadata.name: Invalid value: "a/b%": may not contain '%'`,
    'aggregationRule.clusterRoleSelectors: Required value: at least one clusterRoleSelector required if aggregationRule is non-nil',
  ]);
  t.deepEqual(clusterRole.cells({ metadata }, 0), ['system:reader', '2026-01-01T00:00:00Z']);
  t.true(clusterRole.createOnUpdate && role.createOnUpdate && roleBinding.createOnUpdate);
});

const aBinding = (roleRef: object, subjects: object[] = []) => {
  const binding = { metadata: inNamespace, roleRef, subjects } as any;
  roleBinding.applyDefaults(binding);
  return binding;
};

test('apiGroup defaults to the RBAC group for the roleRef and users, but not for service accounts', (t) => {
  const binding = aBinding({ kind: 'Role', name: 'r' }, [
    { kind: 'User', name: 'u' },
    { kind: 'ServiceAccount', name: 's', namespace: 'default' },
  ]);
  t.deepEqual(textsOf(roleBinding.validate(binding)), []);
  t.is(binding.roleRef.apiGroup, 'rbac.authorization.k8s.io');
  t.deepEqual(
    binding.subjects.map((subject: any) => subject.apiGroup),
    ['rbac.authorization.k8s.io', undefined],
  );
});

test('the roleRef and subjects of a binding need a name and a supported kind', (t) => {
  const wrong = aBinding({ kind: 'Deployment' }, [
    { kind: 'Robot' },
    { kind: 'ServiceAccount', name: 'S', apiGroup: 'x' },
  ]);
  t.deepEqual(textsOf(roleBinding.validate(wrong)), [
    'roleRef.kind: Unsupported value: "Deployment": supported values: "Role", "ClusterRole"',
    'roleRef.name: Required value',
    'subjects[0].name: Required value',
    'subjects[0].kind: Unsupported value: "Robot": supported values: "ServiceAccount", "User", "Group"',
    `subjects[1].name: Invalid value: "S": a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')`,
    'subjects[1].apiGroup: Unsupported value: "x": supported values: ""',
  ]);
  const cluster = { ...aBinding({ kind: 'Role', name: 'r' }, [{ kind: 'ServiceAccount', name: 's' }]), metadata };
  t.deepEqual(textsOf(clusterRoleBinding.validate(cluster)), [
    'roleRef.kind: Unsupported value: "Role": supported values: "ClusterRole"',
    'subjects[0].namespace: Required value',
  ]);
});

test('roleRef is immutable, and the table columns show the role and subjects', (t) => {
  const before = aBinding({ kind: 'Role', name: 'r' }, [
    { kind: 'User', name: 'u' },
    { kind: 'User', name: 'v' },
    { kind: 'ServiceAccount', name: 's', namespace: 'default' },
  ]);
  t.deepEqual(textsOf(roleBinding.validateUpdate?.(aBinding({ kind: 'Role', name: 'other' }), before)), [
    'roleRef: Invalid value: {"APIGroup":"rbac.authorization.k8s.io","Kind":"Role","Name":"other"}: field is immutable',
  ]);
  const nowMs = Date.parse('2026-01-01T00:05:00Z');
  t.deepEqual(roleBinding.cells(before, nowMs), ['system:reader', 'Role/r', '5m', 'u, v', '', 'default/s']);
});
