/** The Federation screen of a hub with one real member and many silent ones, for an administrator and for an editor. */
import type { Page } from 'playwright-core';
import type { ProblemList } from '../../../schemas/problems/problem.js';
import type { DashboardCluster } from '../../harness/cluster/dashboard-cluster.js';
import { screenSizes } from '../../harness/cluster/dashboard-tab.js';
import { until } from '../../harness/deadlines.js';
import { HOSTILE_TEXT } from '../../harness/fixtures/example-applications.js';
import { onDashboard } from '../../harness/cluster/on-dashboard.js';
import { sized } from '../../harness/test-size.js';
import { runTroupe, startTroupe } from '../../harness/cluster/troupe-process.js';

const on = await onDashboard();

const PROFILES = '/apis/multicluster.x-k8s.io/v1alpha1/namespaces/troupe-federation/clusterprofiles';
const SILENT_MEMBERS = sized({ short: 30, long: 1_000 });
const row = (page: Page, name: RegExp) => page.getByRole('row', { name });
const link = (page: Page, name: string) => page.getByRole('link', { name, exact: true });

const web = (image: string) => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web', namespace: 'shop' },
  spec: {
    replicas: 3,
    progressDeadlineSeconds: image === 'missing' ? 1 : 600,
    selector: { matchLabels: { app: 'web' } },
    template: { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'web', image }] } },
  },
});

/** A member without an agent. */
async function addMember(cluster: DashboardCluster, name: string, ring: string): Promise<void> {
  await cluster.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: `troupe-member-${name}` } });
  const profile = {
    apiVersion: 'multicluster.x-k8s.io/v1alpha1',
    kind: 'ClusterProfile',
    metadata: { name, labels: { ring } },
    spec: { clusterManager: { name: 'troupe' } },
  };
  await cluster.api('POST', PROFILES, JSON.stringify(profile));
}

on('a cluster that is no hub has no link to the screen, and opening it installs no CRD', async (t, cluster) => {
  const tab = await cluster.admin();
  await tab.go('/federation');
  await tab.page.getByText('No members').waitFor();
  await tab.page.getByText('No Placements').waitFor();
  t.is(await tab.page.getByRole('navigation', { name: 'Screens' }).getByText('Federation').count(), 0);
  t.deepEqual((await cluster.get('/apis/apiextensions.k8s.io/v1/customresourcedefinitions?storedOnly=true')).items, []);
  await tab.go('/');
});

on('members, shares, stages and a halt appear as they happen, also as problems and metrics', async (t, cluster) => {
  const [tab, member] = await Promise.all([cluster.admin(), startTroupe(t, { nodes: 2 })]);
  const { page } = tab;
  const federation = async (line: string, kubeconfig: string) =>
    (await runTroupe(['federation', ...line.split(' '), '--kubeconfig', kubeconfig])).stdout;
  const token = await federation('token --name eu --label ring=canary', cluster.troupe.kubeconfig);
  await link(page, 'Federation').waitFor();
  await page.keyboard.type('gf');
  await federation(`join ${token.trim().split(' ').at(-1)}`, member.kubeconfig);
  await row(page, /^eu Ready ring=canary v1\.\S+ 2 \d+ [\d.]+ GiB /).waitFor();

  await addMember(cluster, 'us', 'main');
  const failure = { type: 'ControlPlaneHealthy', status: 'False', reason: 'APIUnavailable', message: HOSTILE_TEXT };
  await cluster.api('PATCH', `${PROFILES}/us/status`, JSON.stringify({ status: { conditions: [failure] } }), {
    type: 'application/merge-patch+json',
  });
  await cluster.apply(
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop', labels: { 'troupe.dev/federated': 'true' } } },
    {
      apiVersion: 'troupe.dev/v1',
      kind: 'Placement',
      metadata: { name: 'default', namespace: 'shop' },
      spec: {
        clusters: { matchExpressions: [{ key: 'ring', operator: 'In', values: ['canary', 'main'] }] },
        replicas: 'Divide',
        rollout: { stagesBy: 'ring' },
      },
    },
    web('web:1'),
  );
  await row(page, /^us (No API|Unreachable) The agent /).waitFor();
  await tab.pressOn(link(page, 'shop/default'));
  await row(page, /^eu Ready canary .*web: 3$/).waitFor();
  await row(page, /^canary Up to date 1 of 1$/).waitFor();
  await row(page, /^main Skipped 0 of 1$/).waitFor();

  await cluster.apply(web('missing'));
  await row(page, /^canary Halted Deployment\/web /).waitFor();
  await row(page, /^Deployment\/web Halted the rollout failed in eu/).waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
  const { problems }: ProblemList = await cluster.get('/troupe/v1/problems');
  t.deepEqual(problems.map(({ reason, owner, command }) => `${reason} ${owner.name}: ${command}`).sort(), [
    'ClusterUnreachable us: troupe federation status',
    'RolloutHalted web: kubectl rollout undo deployment web -n shop',
  ]);
  const metrics = await cluster.troupe.kubectl.ok('get --raw /metrics/state');
  t.regex(metrics, /^troupe_federation_member_status\{.*member="eu",status="Ready"\} 1$/m);
  t.regex(metrics, /^troupe_placement_halted_rollouts\{namespace="shop",placement="default"\} 1$/m);

  await tab.pressOn(link(page, 'eu'));
  await row(page, /^Deployment shop\/web Applied$/).waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
  await tab.go('/federation');
  await row(page, /^shop\/default Halted /).waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
});

on('many members are paged and filtered, and fit a phone', async (t, cluster) => {
  const tab = await cluster.admin();
  const { page } = tab;
  for (let index = 0; index < SILENT_MEMBERS; index++) await addMember(cluster, `shop-${index}`, `spare-${index % 3}`);
  await page.getByText(`1–25 of ${(SILENT_MEMBERS + 2).toLocaleString('en')} members`).waitFor();
  await page.getByRole('searchbox', { name: 'Filter members' }).fill('ring=main');
  const names = () => page.getByRole('table', { name: 'List of members' }).getByRole('link').allInnerTexts();
  t.deepEqual(await until(names, ({ length }) => length === 1), ['us']);
  await page.setViewportSize(screenSizes.phone);
  t.deepEqual(await tab.accessibilityViolations(), []);
  t.true(await tab.evaluate<boolean>('document.documentElement.scrollWidth <= innerWidth'));
});

on("a namespace's editor sees only what a role allows", async (t, cluster) => {
  const tab = await cluster.editor('team');
  const { page } = tab;
  await tab.go('/federation');
  await page.getByRole('region', { name: 'Members' }).getByText('Permission needed').waitFor();
  t.is(await link(page, 'Federation').count(), 0);
  const [apiGroup, metadata] = ['rbac.authorization.k8s.io', { name: 'placer', namespace: 'shop' }];
  const rules = [
    { apiGroups: ['troupe.dev'], resources: ['placements', 'allocations'], verbs: ['get', 'list', 'watch'] },
  ];
  await cluster.apply(
    { apiVersion: `${apiGroup}/v1`, kind: 'Role', metadata, rules },
    {
      apiVersion: `${apiGroup}/v1`,
      kind: 'RoleBinding',
      metadata,
      roleRef: { apiGroup, kind: 'Role', name: 'placer' },
      subjects: [{ kind: 'ServiceAccount', name: 'editor', namespace: 'team' }],
    },
  );
  await link(page, 'Federation').waitFor();
  await tab.pressOn(link(page, 'shop/default'));
  await row(page, /^eu – – .*web: 3$/).waitFor();
});
