/** The Access screen's answers to who may do what, and the scope that a refusal names. */
import type { Locator } from 'playwright-core';
import type { DashboardTab } from '../../harness/cluster/dashboard-tab.js';
import { onDashboard } from '../../harness/cluster/on-dashboard.js';
import { aNamespace } from '../../harness/fixtures/example-applications.js';

const GROUP = 'rbac.authorization.k8s.io';
const apiVersion = `${GROUP}/v1`;

function aBinding(namespace: string, user: string, role: string, roleKind = 'ClusterRole'): object {
  const roleRef = { apiGroup: GROUP, kind: roleKind, name: role };
  const subjects = [{ apiGroup: GROUP, kind: 'User', name: user }];
  return { apiVersion, kind: 'RoleBinding', metadata: { name: user, namespace }, roleRef, subjects };
}

function aReaderOfSecret(name: string): object[] {
  const rules = [{ verbs: ['get'], apiGroups: [''], resources: ['secrets'], resourceNames: [name] }];
  const role = { apiVersion, kind: 'Role', metadata: { name, namespace: 'shop' }, rules };
  return [role, aBinding('shop', `reader-of-${name}`, name, 'Role')];
}

const on = await onDashboard({ nodes: 1 }, (cluster) =>
  cluster.apply(
    aNamespace('shop'),
    aBinding('shop', 'vera', 'view'),
    aBinding('shop', 'ed', 'edit'),
    ...aReaderOfSecret('tls'),
    ...aReaderOfSecret('db'),
  ),
);

const subjects = ({ page }: DashboardTab): Locator =>
  page.getByRole('table', { name: 'Grants' }).locator('.access-name');

async function askWhoCanGet(tab: DashboardTab, resource: string, expectedText: string): Promise<string[]> {
  await tab.go(`/access?tab=all&verb=get&resource=${resource}`);
  await tab.page.getByText(expectedText).first().waitFor();
  return (await subjects(tab).allTextContents()).sort();
}

on('a subject that was added to a default binding is listed, whatever its name', async (t, cluster) => {
  const added = 'system:serviceaccounts:other';
  const patch = [{ op: 'add', path: '/subjects/-', value: { apiGroup: GROUP, kind: 'Group', name: added } }];
  const binding = `/apis/${apiVersion}/clusterrolebindings/system:kube-controller-manager`;
  await cluster.api('PATCH', binding, JSON.stringify(patch), { type: 'application/json-patch+json' });
  const listed = await askWhoCanGet(await cluster.admin(), 'secrets', 'system:masters');
  t.deepEqual(listed, ['ed', 'reader-of-db', 'reader-of-tls', 'system:masters', added]);
});

on(
  "what follows a slash is an object's name unless it is a subresource, and a typing error is named",
  async (t, cluster) => {
    const tab = await cluster.admin();
    const listed = await askWhoCanGet(tab, 'secrets/tls', 'The list is for the Secret named tls');
    t.deepEqual(
      listed.filter((name) => !name.startsWith('system:')),
      ['ed', 'reader-of-tls'],
    );
    t.deepEqual(await tab.accessibilityViolations(), []);
    await askWhoCanGet(tab, 'secrts', 'The server has no resource type "secrts"');
    t.deepEqual(await tab.accessibilityViolations(), []);
    t.deepEqual(await askWhoCanGet(tab, 'pods/exec', 'edit'), ['ed', 'system:masters']);
  },
);

on("a namespace's administrator learns who may read its Secrets, without reading ClusterRoles", async (t, cluster) => {
  const own = { ...aBinding('shop', 'own', 'admin'), subjects: [{ kind: 'ServiceAccount', name: 'editor' }] };
  await cluster.apply(own);
  const tab = await cluster.editor('shop');
  const listed = await askWhoCanGet(tab, 'secrets', 'subject allowed');
  t.deepEqual([...new Set(listed)], ['ed', 'reader-of-db', 'reader-of-tls', 'shop/editor']);
  t.deepEqual(await tab.accessibilityViolations(), []);
});

on('a refusal asks for the whole cluster only if the resource is cluster-scoped', async (t, cluster) => {
  const tab = await cluster.editor('shop');
  await tab.go('/resources/csistoragecapacities');
  await tab.page.getByText('csistoragecapacities.storage.k8s.io in at least one namespace').waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
  await tab.go('/resources/nodes');
  await tab.page.getByText('list and watch nodes across the cluster').waitFor();
});
