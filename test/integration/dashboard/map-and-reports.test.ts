/** The Map, Network, Events, Access and Cluster screens on simulated nodes, for an administrator and an editor. */
import type { DashboardCluster } from '../../harness/cluster/dashboard-cluster.js';
import { until } from '../../harness/deadlines.js';
import {
  aNamespace,
  anIngress,
  aService,
  aWorkload,
  HOSTILE_TEXT,
} from '../../harness/fixtures/example-applications.js';
import { exampleNodes, rollOut } from '../../harness/cluster/example-cluster.js';
import { onDashboard } from '../../harness/cluster/on-dashboard.js';

const on = await onDashboard(exampleNodes, async (cluster) => {
  const huge = { container: { resources: { requests: { cpu: '12' } } }, replicas: 1 };
  const typo = { ...aService('shop', 'cart'), spec: { selector: { app: 'wep' }, ports: [{ port: 80 }] } };
  await cluster.apply(aNamespace('shop'), aNamespace('other'), aWorkload('shop', 'huge', huge), typo);
  await cluster.apply(aService('shop', 'web'), anIngress('shop', 'front', { '/': 'web' }));
  await rollOut(
    cluster,
    aWorkload('shop', 'web', { replicas: 1, changeCause: HOSTILE_TEXT }),
    aWorkload('other', 'private', { replicas: 1 }),
  );
});

const users = {
  'an administrator': (cluster: DashboardCluster) => cluster.admin(),
  'an editor': (cluster: DashboardCluster) => cluster.editor('shop'),
};

for (const [user, tabOf] of Object.entries(users)) {
  const isAdmin = user === 'an administrator';

  on(`${user} reads the auction of a running and of a pending pod`, async (t, cluster) => {
    const [{ metadata, spec }] = (await cluster.get('/api/v1/namespaces/shop/pods?labelSelector=app%3Dweb')).items;
    const tab = await tabOf(cluster);
    const { page } = tab;
    const auction = page.getByRole('region', { name: 'Auction' });
    await tab.go('/map');
    await tab.pressOn(page.getByRole('button', { name: spec.nodeName, exact: true }));
    await tab.pressOn(page.getByRole('button', { name: metadata.name }));
    await auction.getByText(`${spec.nodeName} won the auction`).waitFor();
    const bids = auction.getByRole('table', { name: 'Bids' }).getByRole('row');
    t.is(await bids.count(), 1 + 8);
    t.regex(
      await bids.filter({ hasText: 'current' }).innerText(),
      new RegExp(`^${spec.nodeName}\\s+current\\s+\\d+\\.\\d$`),
    );
    t.is(await page.getByRole('heading', { name: 'zone-a' }).count(), isAdmin ? 1 : 0);
    t.deepEqual(await tab.accessibilityViolations(), []);

    await tab.go('/map?view=table');
    await page.getByRole('button', { name: metadata.name }).waitFor();
    t.is(await page.getByRole('table', { name: 'Nodes' }).getByRole('row').count(), 1 + (isAdmin ? 8 : 1));
    t.is(await page.getByRole('button', { name: 'other/private' }).count(), isAdmin ? 1 : 0);
    await tab.pressOn(page.getByRole('button', { name: 'shop/huge' }));
    await auction.getByText('No node accepts this pod').waitFor();
    t.regex(
      await auction.getByRole('list', { name: 'Reasons for declining' }).innerText(),
      /^8 nodes\s+Insufficient cpu.*Needed: \S+ more cpu/s,
    );
    if (isAdmin) t.deepEqual(await tab.accessibilityViolations(), []);
  });

  on(`${user} traces a Service whose selector has a typo, and gets the fix`, async (t, cluster) => {
    const tab = await tabOf(cluster);
    const { page } = tab;
    await tab.go('/network');
    await tab.pressOn(page.getByRole('button', { name: 'Trace shop/cart' }));
    const steps = page.getByRole('list', { name: 'Steps of the trace' }).getByRole('listitem');
    const failing = steps.filter({ has: page.getByRole('img', { name: 'Fails' }) });
    t.regex(await failing.innerText(), /selector app=wep matches no pod\s+Fix: pod web-\S+ has app=web:/);
    if (isAdmin) t.deepEqual(await tab.accessibilityViolations(), []);
    await tab.go('/network?to=web.shop');
    await steps.getByText('is simulated').waitFor();
    const byUrl = page.getByRole('button', { name: 'Trace http://front.example.test/' });
    const reason = isAdmin ? null : 'You need permission to get nodes/edge in the cluster.';
    t.is(
      await until(
        () => byUrl.getAttribute('aria-description'),
        (found) => found === reason,
      ),
      reason,
    );
    t.deepEqual(
      (await cluster.get('/apis/apiextensions.k8s.io/v1/customresourcedefinitions?storedOnly=true')).items,
      [],
    );
  });

  on(`${user} sees events beside rollouts, as plain text`, async (t, cluster) => {
    await cluster.apply({
      apiVersion: 'v1',
      kind: 'Event',
      metadata: { name: 'hostile', namespace: 'shop' },
      involvedObject: { kind: 'Pod', namespace: 'shop', name: '<b>pod</b>' },
      type: 'Warning',
      reason: 'Hostile',
      message: HOSTILE_TEXT,
      lastTimestamp: (await cluster.get('/api/v1/namespaces/shop')).metadata.creationTimestamp,
    });
    const tab = await tabOf(cluster);
    await tab.go('/events');
    const rows = tab.page.getByRole('list', { name: 'Timeline' }).getByRole('listitem');
    for (const start of ['Hostile', 'Revision 1: <img'])
      t.regex(await rows.filter({ hasText: start }).innerText(), /<script>alert\(2\)<\/script>.*‹U\+202E›gnp/);
    t.is((await rows.filter({ hasText: 'private' }).count()) > 0, isAdmin);
    if (isAdmin) t.deepEqual(await tab.accessibilityViolations(), []);
    await tab.pressOn(tab.page.getByRole('button', { name: 'Warnings' }));
    await rows.filter({ hasText: 'Revision' }).first().waitFor({ state: 'detached' });
    await rows.filter({ hasText: 'FailedScheduling' }).first().waitFor();
  });
}

on('an editor sees their own permissions, and which ones the other reports need', async (t, cluster) => {
  const tab = await cluster.editor('shop');
  const { page } = tab;
  await tab.go('/access');
  const rows = page.getByRole('region', { name: 'Your permissions in shop' }).getByRole('row');
  const allowedOn = async (resource: string): Promise<number> => {
    const row = rows.filter({ has: page.getByText(resource, { exact: true }) });
    await row.waitFor();
    return row.getByRole('img', { name: 'Allowed', exact: true }).count();
  };
  t.deepEqual([await allowedOn('secrets'), await allowedOn('pods/log')], [7, 3]);
  t.deepEqual(await tab.accessibilityViolations(), []);
  await tab.go('/access?tab=all');
  await page.getByText('cannot list resource "rolebindings"').waitFor();
  await tab.go('/cluster');
  for (const resource of ['findings', 'machines']) await page.getByText(`cannot list resource "${resource}"`).waitFor();
});

on('an administrator finds who may exec into pods, and reviews the security checks', async (t, cluster) => {
  const tab = await cluster.admin();
  const { page } = tab;
  await tab.go('/access?tab=all&verb=create&resource=po/exec');
  const grants = page.getByRole('table', { name: 'Grants' }).getByRole('row');
  t.regex(await grants.filter({ hasText: 'shop/editor' }).innerText(), /ServiceAccount\s+edit\s+shop/);
  t.deepEqual(await tab.accessibilityViolations(), []);
  await tab.go('/access?tab=all&verb=delete&resource=nodes');
  await grants.filter({ hasText: 'shop/editor' }).waitFor({ state: 'detached' });
  t.is(await grants.filter({ hasText: 'system:masters' }).count(), 1);

  await tab.go('/cluster');
  await page.getByRole('region', { name: 'Security checks' }).getByText('audit logging is off').waitFor();
  t.regex(await page.getByRole('region', { name: 'Certificates' }).innerText(), /API server\s+\d+ days left/);
  t.deepEqual(await tab.accessibilityViolations(), []);
});

on('an HTTPRoute appears among the routes when it is created', async (t, cluster) => {
  const tab = await cluster.admin();
  await tab.go('/network');
  const routes = tab.page.getByRole('region', { name: 'Routes' }).getByRole('row');
  await routes.filter({ hasText: 'front.example.test' }).waitFor();
  await cluster.apply({
    apiVersion: 'gateway.networking.k8s.io/v1',
    kind: 'HTTPRoute',
    metadata: { name: 'next', namespace: 'shop' },
    spec: { hostnames: ['next.example.test'], rules: [{ backendRefs: [{ name: 'web', port: 80 }] }] },
  });
  t.regex(await routes.filter({ hasText: 'HTTPRoute' }).innerText(), /next\.example\.test\/\s+web:80\s+shop/);
});

on('above 200 nodes, the map has one cell per node', async (t, cluster) => {
  const [{ status }] = (await cluster.get('/api/v1/nodes')).items;
  const labels = { 'topology.kubernetes.io/zone': 'zone-d' };
  const create = (index: number) =>
    cluster.api('POST', '/api/v1/nodes', JSON.stringify({ metadata: { name: `extra-${index}`, labels }, status }));
  for (let index = 0; index < 200; index++) await create(index);
  const tab = await cluster.admin();
  await tab.go('/map');
  const cells = tab.page.getByRole('img', { name: '200 nodes' }).locator('span');
  await cells.last().click();
  await tab.page.getByRole('region', { name: 'Pods on extra-199' }).waitFor();
  t.is(await cells.count(), 200);
  t.deepEqual(await tab.accessibilityViolations(), []);
});

on('the map shows the fair shares once they are on, and an editor sees the share beside a pod', async (t, cluster) => {
  const spec = { fairShares: { weights: { shop: 3 } } };
  await cluster.apply({
    apiVersion: 'scheduling.troupe.dev/v1',
    kind: 'QueuePolicy',
    metadata: { name: 'default' },
    spec,
  });
  const admin = await cluster.admin();
  await admin.go('/map');
  const rows = admin.page.getByRole('table', { name: 'Shares of the namespaces' }).getByRole('row');
  t.regex(await rows.filter({ hasText: 'shop' }).innerText(), /^shop\s+[\d.]+%\s+\S+\s+3\s+[\d.]+%\s+1$/);
  await admin.pressOn(admin.page.getByRole('button', { name: 'shop/huge' }));
  await admin.page.getByText('no other namespace is waiting').waitFor();
  t.deepEqual(await admin.accessibilityViolations(), []);
  const editor = await cluster.editor('shop');
  await editor.go('/map');
  await editor.pressOn(editor.page.getByRole('button', { name: 'shop/huge' }));
  await editor.page.getByText(/^namespace shop: .* weight 3/).waitFor();
  t.is(await editor.page.getByText('Fair shares').count(), 0);
});

on('a site with healing shows which nodes it needs, and why', async (t, cluster) => {
  const site = { apiVersion: 'troupe.dev/v1', kind: 'Site', metadata: { name: 'kiosk' }, spec: { healing: {} } };
  const node = { metadata: { name: 'kiosk-1', labels: { 'troupe.dev/site': 'kiosk' } } };
  await cluster.api('POST', '/apis/troupe.dev/v1/sites', JSON.stringify(site));
  await cluster.api('POST', '/api/v1/nodes', JSON.stringify(node));
  const tab = await cluster.admin();
  await tab.go('/cluster');
  const sites = tab.page.getByRole('region', { name: 'Sites' });
  await sites.getByText('Needs kiosk-1').waitFor();
  t.regex(await sites.innerText(), /the site has no other ready node/);
  t.deepEqual(await tab.accessibilityViolations(), []);
});
