/** What a Compose user does in the dashboard, with the role `edit` wherever that is enough. */
import type { Locator, Page } from 'playwright-core';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { type DashboardCluster, EDITOR } from '../../harness/cluster/dashboard-cluster.js';
import { waitFor } from '../../harness/deadlines.js';
import { aNamespace } from '../../harness/fixtures/example-applications.js';
import { onDashboard } from '../../harness/cluster/on-dashboard.js';
import { StackCli } from '../../harness/cluster/stack-cli.js';

const DEPLOYMENTS = '/apis/apps/v1/namespaces/shop/deployments';
const LEASE = '/apis/coordination.k8s.io/v1/namespaces/shop/leases/stack.shop';
const BATCH = '/apis/batch/v1/namespaces/shop';

async function deploy(cluster: DashboardCluster, version: number): Promise<string> {
  const services = {
    my_db: { image: `db:${version}`, restart: 'always', volumes: ['data:/data', '/usr/share:/seed:ro'] },
    web: {
      image: `web:${version}`,
      restart: 'always',
      environment: { VERSION: `${version}` },
      ports: ['8080:80', '5353:53/udp'],
      depends_on: ['my_db'],
    },
    worker: { image: 'worker', restart: 'always', deploy: { replicas: 2 } },
  };
  const [node] = (await cluster.get('/api/v1/nodes')).items;
  return new StackCli(cluster.troupe.kubeconfig).deploy(`shop --node ${node.metadata.name}`, {
    services,
    volumes: { data: {} },
  });
}

const on = await onDashboard({ nodes: 1 }, async (cluster) => void (await deploy(cluster, 1)));

const button = (within: Page | Locator, name: string) => within.getByRole('button', { name, exact: true });
const dialog = (page: Page) => page.getByRole('dialog');
const row = (page: Page, name: RegExp) => page.getByRole('row', { name });
const deployments = async (cluster: DashboardCluster): Promise<KubeObject[]> => (await cluster.get(DEPLOYMENTS)).items;
const replicas = async (cluster: DashboardCluster) => (await deployments(cluster)).map(({ spec }) => spec.replicas);
const images = async (cluster: DashboardCluster) =>
  (await deployments(cluster)).map(({ spec }) => spec.template.spec.containers[0].image);
const patch = (cluster: DashboardCluster, path: string, body: object) =>
  cluster.api('PATCH', path, JSON.stringify(body), { type: 'application/merge-patch+json' });

async function confirm(page: Page, label: string): Promise<void> {
  await button(dialog(page), label).click();
  await dialog(page)
    .waitFor({ state: 'detached' })
    .catch(async () => {
      throw new Error(await dialog(page).innerText());
    });
}

on('the overview shows measured usage and free disk space, or else the usage of the own pods', async (t, cluster) => {
  const tab = await cluster.admin();
  const figure = (page: Page, hasText: RegExp) => page.locator('.stat', { hasText }).waitFor();
  await figure(tab.page, /^Memory used\d+%[1-9]/);
  await figure(tab.page, /^CPU used\d+%/);
  await figure(tab.page, /^Disk free[1-9].*% of /);
  t.deepEqual(await tab.accessibilityViolations(), []);
  await figure((await cluster.editor('shop')).page, /^Memory used[1-9].*By running pods/);
});

on('domains and published TCP ports are links, and bind mounts are shown', async (t, cluster) => {
  const paths = [{ path: '/', pathType: 'Prefix', backend: { service: { name: 'web', port: { number: 80 } } } }];
  const spec = { tls: [{ hosts: ['shop.example'] }], rules: [{ host: 'shop.example', http: { paths } }] };
  await cluster.apply({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { name: 'site', namespace: 'shop' },
    spec,
  });
  const tab = await cluster.editor('shop');
  await tab.go('/applications/shop/shop');
  const link = (name: string) => row(tab.page, /^web /).getByRole('link', { name });
  t.regex((await link('8080:80').getAttribute('href'))!, /^http:\/\/[\d.]+:8080\/$/);
  t.is(await link('shop.example').getAttribute('href'), 'https://shop.example/');
  t.is(await link('udp').count(), 0);
  await tab.page.getByText('/usr/share → /seed (read-only)').waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
  await cluster.api('DELETE', '/apis/networking.k8s.io/v1/namespaces/shop/ingresses/site');
});

on('a stop waits for the lock, and a start brings back the replicas', async (t, cluster) => {
  const tab = await cluster.editor('shop');
  const { page } = tab;
  let leaseTransitions = 0;
  await button(page, 'Stop stack').click();
  await waitFor(async () => {
    const spec = { holderIdentity: 'CI', leaseTransitions: ++leaseTransitions };
    await cluster.apply({
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
      metadata: { name: 'stack.shop', namespace: 'shop' },
      spec,
    });
    if (leaseTransitions === 1) await button(dialog(page), 'Stop').click();
    return dialog(page).getByText('waiting for CI').isVisible();
  });
  t.deepEqual(await replicas(cluster), [1, 1, 2]);
  await cluster.api('DELETE', LEASE);
  await page.getByText('Stopped stack shop').waitFor();
  t.deepEqual(await replicas(cluster), [0, 0, 0]);
  t.is((await cluster.api('GET', LEASE)).status, 404);
  for (const name of [/^my_db Stopped/, /^web Stopped/, /^worker Stopped/]) await row(page, name).waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
  await button(page.getByRole('region', { name: /^web / }), 'Start').click();
  await confirm(page, 'Start');
  t.deepEqual(await replicas(cluster), [1, 1, 0]);
  await page.getByText('Partly stopped').waitFor();
  await button(page, 'Start stack').click();
  await confirm(page, 'Start');
  t.deepEqual(await replicas(cluster), [1, 1, 2]);
});

on('a restart replaces every pod', async (t, cluster) => {
  const { page } = await cluster.editor('shop');
  await button(page, 'Restart stack').click();
  await confirm(page, 'Restart');
  for (const { spec } of await deployments(cluster))
    t.truthy(spec.template.metadata.annotations['kubectl.kubernetes.io/restartedAt']);
});

on('a rollback needs consent for data, undoes only what it showed, and includes variables', async (t, cluster) => {
  const tab = await cluster.editor('shop');
  const { page } = tab;
  await button(page, 'Roll back stack').click();
  await dialog(page).getByText('has no earlier version').waitFor();
  await button(dialog(page), 'Cancel').click();
  await deploy(cluster, 2);
  await button(page, 'Roll back stack').click();
  await dialog(page).getByText('web:2 → web:1').waitFor();
  t.true(await button(dialog(page), 'Roll back').isDisabled());
  t.deepEqual(await tab.accessibilityViolations(), []);
  await dialog(page).getByRole('checkbox').check();
  await deploy(cluster, 3);
  await button(dialog(page), 'Roll back').click();
  await dialog(page).getByText('has changed meanwhile').waitFor();
  t.deepEqual(await images(cluster), ['db:3', 'web:3', 'worker']);
  await button(dialog(page), 'Close').click();
  await button(page, 'Roll back stack').click();
  await dialog(page).getByRole('checkbox').check();
  await confirm(page, 'Roll back');
  t.deepEqual(await images(cluster), ['db:2', 'web:2', 'worker']);
  t.is(atob((await cluster.get('/api/v1/namespaces/shop/secrets/env.web')).data.VERSION), '2');
});

on('no action deletes VOLUME data that an older node would not keep', async (t, cluster) => {
  await patch(cluster, `${DEPLOYMENTS}/web`, {
    metadata: { annotations: { 'stack.troupe.dev/image-volumes': 'web:2\n/uploads/' } },
  });
  const before = (await deployments(cluster)).map(({ spec }) => spec);
  const tab = await cluster.admin();
  const { page } = tab;
  await tab.go('/applications/shop/shop');
  for (const label of ['Stop', 'Restart', 'Roll back']) {
    await button(page, `${label} stack`).click();
    await dialog(page).waitFor();
    await page.route('**/api/v1/nodes/*', (route) => route.fulfill({ json: { status: {} } }));
    if (label === 'Roll back') await dialog(page).getByRole('checkbox').check();
    await button(dialog(page), label).click();
    await dialog(page).getByText('service web would lose its data in /uploads,').waitFor();
    if (label === 'Stop') t.deepEqual(await tab.accessibilityViolations(), []);
    await button(dialog(page), 'Close').click();
    await page.unrouteAll();
  }
  t.deepEqual(
    (await deployments(cluster)).map(({ spec }) => spec),
    before,
  );
});

on('a CronJob is suspended, run once although a response is lost, and resumed', async (t, cluster) => {
  const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'main', image: 'report' }] } };
  const spec = { schedule: '0 3 * * *', jobTemplate: { spec: { template } } };
  await cluster.apply({
    apiVersion: 'batch/v1',
    kind: 'CronJob',
    metadata: { name: 'report', namespace: 'shop' },
    spec,
  });
  const tab = await cluster.editor('shop');
  const { page } = tab;
  await tab.go('/applications/shop/report');
  await button(page, 'Suspend').click();
  await button(page, 'Resume').waitFor();
  t.true((await cluster.get(`${BATCH}/cronjobs/report`)).spec.suspend);
  await page.route(
    /\/jobs\?fieldManager/,
    async (route) => {
      await cluster.api('POST', `${BATCH}/jobs`, route.request().postData()!);
      await route.abort();
    },
    { times: 1 },
  );
  await button(page, 'Run now').click();
  await confirm(page, 'Run now');
  await page.getByRole('link', { name: /^report-manual-\w+$/ }).waitFor();
  const jobs: KubeObject[] = (await cluster.get(`${BATCH}/jobs`)).items;
  t.is(jobs.filter(({ metadata }) => metadata.name.includes('manual')).length, 1);
  t.deepEqual(await tab.accessibilityViolations(), []);
  await button(page, 'Resume').click();
  await button(page, 'Suspend').waitFor();
  t.false((await cluster.get(`${BATCH}/cronjobs/report`)).spec.suspend);
});

on("the dialog that deletes a claim names the volume's reclaim policy", async (t, cluster) => {
  const [{ metadata, spec }] = (await cluster.get('/api/v1/namespaces/shop/persistentvolumeclaims')).items;
  const cases = [
    [await cluster.admin(), 'Delete', 'is Delete, so its data is deleted too'],
    [await cluster.admin(), 'Retain', 'is Retain, so its data is kept'],
    [await cluster.editor('shop'), 'Retain', 'Unless it is Retain'],
  ] as const;
  for (const [tab, persistentVolumeReclaimPolicy, text] of cases) {
    await patch(cluster, `/api/v1/persistentvolumes/${spec.volumeName}`, { spec: { persistentVolumeReclaimPolicy } });
    await tab.go(`/?details=persistentvolumeclaims/shop/${metadata.name}`);
    await button(tab.page, 'Delete').click();
    await t.notThrowsAsync(dialog(tab.page).getByText(text).waitFor());
    await button(dialog(tab.page), 'Cancel').click();
  }
});

on('a pasted Compose file is answered with the command that deploys it', async (t, cluster) => {
  const tab = await cluster.admin();
  const { page } = tab;
  await tab.go('/?create=configmaps');
  await page.locator('.cm-content').click();
  await page.keyboard.press('ControlOrMeta+a');
  await page.keyboard.insertText('services: {web: {image: nginx}}');
  await button(page, 'Review changes').click();
  await t.notThrowsAsync(page.getByRole('button', { name: 'troupe stack deploy' }).waitFor());
});

on('a user with `view` is told which permission each action needs', async (t, cluster) => {
  await cluster.apply(aNamespace('guests'), {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'RoleBinding',
    metadata: { name: 'guest', namespace: 'shop' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'view' },
    subjects: [{ kind: 'ServiceAccount', name: EDITOR, namespace: 'guests' }],
  });
  const tab = await cluster.editor('guests');
  const actions = { shop: ['Restart stack', 'Stop stack', 'Roll back stack'], report: ['Run now', 'Suspend'] };
  for (const [application, labels] of Object.entries(actions)) {
    await tab.go(`/applications/shop/${application}`);
    for (const label of labels)
      t.true(
        await button(tab.page, label).and(tab.page.locator('[aria-description^="You need permission"]')).isDisabled(),
      );
  }
});
