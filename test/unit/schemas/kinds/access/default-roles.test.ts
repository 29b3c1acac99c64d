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

test('every default role and binding is good, and named once', (t) => {
  const apis = localApiServices(groupVersions());
  for (const object of [...roles, ...apis]) {
    const draft = structuredClone(object) as any;
    const kind = kindOfObject(object);
    kind?.applyDefaults(draft);
    t.deepEqual(textsOf(kind?.validate(draft)), [], `${object.kind} ${object.metadata.name}`);
  }
  const nameOf = ({ kind, metadata }: NewObject) => `${kind} ${metadata.namespace}/${metadata.name}`;
  t.is(new Set(roles.map(nameOf)).size, roles.length);
  t.is(roles.length, 145);
});

test('rules are read with their groups, names and paths', (t) => {
  t.deepEqual(find('ClusterRole', 'cluster-admin').rules, [
    { verbs: ['*'], apiGroups: ['*'], resources: ['*'] },
    { verbs: ['*'], nonResourceURLs: ['*'] },
  ]);
  const { rules, metadata } = find('ClusterRole', 'system:controller:legacy-service-account-token-cleaner');
  const resourceNames = ['kube-apiserver-legacy-service-account-token-tracking'];
  t.deepEqual(rules[0], { verbs: ['get'], apiGroups: [''], resources: ['configmaps'], resourceNames });
  t.is(metadata.annotations['rbac.authorization.kubernetes.io/autoupdate'], 'true');
});

test('admin may do what edit may, and edit what view may', (t) => {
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

test('whoever may view may see what pods and nodes use, by a role that add-ons do not have to take over', (t) => {
  const read = { verbs: ['get', 'list', 'watch'], apiGroups: ['metrics.k8s.io'], resources: ['nodes', 'pods'] };
  for (const name of ['view', 'edit', 'admin'])
    t.true(
      find('ClusterRole', name).rules.some((rule: object) => isDeepStrictEqual(rule, read)),
      name,
    );
  t.is(find('ClusterRole', 'system:aggregated-metrics-reader'), undefined);
});

test('controllers are bound to the service accounts of their names', (t) => {
  const { roleRef, subjects } = find('ClusterRoleBinding', 'system:controller:job-controller');
  t.is(roleRef.name, 'system:controller:job-controller');
  t.deepEqual(subjects, [{ kind: 'ServiceAccount', name: 'job-controller', namespace: 'kube-system' }]);
  const reader = find('RoleBinding', 'system::extension-apiserver-authentication-reader');
  t.deepEqual(
    [reader.metadata.namespace, reader.roleRef.name],
    ['kube-system', 'extension-apiserver-authentication-reader'],
  );
});
