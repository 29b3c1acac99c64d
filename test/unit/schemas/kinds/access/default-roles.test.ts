import { isDeepStrictEqual } from 'node:util';
import test from 'ava';
import type { NewObject } from '../../../../../schemas/kinds/core/bootstrap-objects.js';
import { defaultRoles } from '../../../../../schemas/kinds/access/default-roles.js';
import { localApiServices } from '../../../../../schemas/kinds/extensions/local-api-services.js';
import { groupVersions, kindOfObject } from '../../../../../schemas/kind-registry.js';
import { textsOf } from '../texts-of.js';

const roles = defaultRoles();
const find = (kind: string, name: string): any =>
  roles.find((object) => object.kind === kind && object.metadata.name === name);

test('every default role and binding is valid and has a unique name', (t) => {
  const apis = localApiServices(groupVersions());
  for (const object of [...roles, ...apis]) {
    const draft = structuredClone(object) as any;
    const kind = kindOfObject(object);
    kind?.applyDefaults(draft);
    t.deepEqual(textsOf(kind?.validate(draft)), [], `${object.kind} ${object.metadata.name}`);
  }
  const nameOf = ({ kind, metadata }: NewObject) => `${kind} ${metadata.namespace}/${metadata.name}`;
  t.is(new Set(roles.map(nameOf)).size, roles.length);
  t.is(roles.length, 174);
});

test('default rules are parsed with their API groups, resource names and URLs', (t) => {
  t.deepEqual(find('ClusterRole', 'cluster-admin').rules, [
    { verbs: ['*'], apiGroups: ['*'], resources: ['*'] },
    { verbs: ['*'], nonResourceURLs: ['*'] },
  ]);
  const { rules, metadata } = find('ClusterRole', 'system:controller:legacy-service-account-token-cleaner');
  const resourceNames = ['kube-apiserver-legacy-service-account-token-tracking'];
  t.deepEqual(rules[0], { verbs: ['get'], apiGroups: [''], resources: ['configmaps'], resourceNames });
  t.is(metadata.annotations['rbac.authorization.kubernetes.io/autoupdate'], 'true');
});

test('admin includes the rules of edit, and edit includes those of view', (t) => {
  const [view, edit, admin] = ['view', 'edit', 'admin'].map((name) => find('ClusterRole', name));
  const texts = (role: any) => role.rules.map((rule: object) => JSON.stringify(rule));
  t.true(texts(view).length > 5);
  t.true(texts(view).every((text: string) => texts(edit).includes(text)));
  t.true(texts(edit).every((text: string) => texts(admin).includes(text)));
  t.is(edit.metadata.labels['rbac.authorization.k8s.io/aggregate-to-admin'], 'true');
  t.deepEqual(admin.aggregationRule.clusterRoleSelectors, [
    { matchLabels: { 'rbac.authorization.k8s.io/aggregate-to-admin': 'true' } },
  ]);
});

test('view, edit and admin can read metrics, and the role name that add-ons install stays free', (t) => {
  const read = { verbs: ['get', 'list', 'watch'], apiGroups: ['metrics.k8s.io'], resources: ['nodes', 'pods'] };
  for (const name of ['view', 'edit', 'admin'])
    t.true(
      find('ClusterRole', name).rules.some((rule: object) => isDeepStrictEqual(rule, read)),
      name,
    );
  t.is(find('ClusterRole', 'system:aggregated-metrics-reader'), undefined);
});

test('controller roles are bound to the service account of the same name', (t) => {
  const { roleRef, subjects } = find('ClusterRoleBinding', 'system:controller:job-controller');
  t.is(roleRef.name, 'system:controller:job-controller');
  t.deepEqual(subjects, [{ kind: 'ServiceAccount', name: 'job-controller', namespace: 'kube-system' }]);
  const reader = find('RoleBinding', 'system::extension-apiserver-authentication-reader');
  t.deepEqual(
    [reader.metadata.namespace, reader.roleRef.name],
    ['kube-system', 'extension-apiserver-authentication-reader'],
  );
});
