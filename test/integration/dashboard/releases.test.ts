/** Helm releases and Compose stacks, by keyboard, for an administrator and for an editor. Helm itself is not needed. */
import { gzipSync } from 'node:zlib';
import type { Locator, Page } from 'playwright-core';
import { type DashboardCluster, pathOf } from '../../harness/cluster/dashboard-cluster.js';
import { type DashboardTab, screenSizes } from '../../harness/cluster/dashboard-tab.js';
import { until } from '../../harness/deadlines.js';
import { aNamespace, aWorkload, HOSTILE_TEXT } from '../../harness/fixtures/example-applications.js';
import { aReleaseSecret } from '../../harness/fixtures/example-releases.js';
import { onDashboard } from '../../harness/cluster/on-dashboard.js';
import { StackCli } from '../../harness/cluster/stack-cli.js';

const on = await onDashboard({ nodes: 2 });

const HELM_API = '/apis/helm.troupe.dev/v1/namespaces';
const button = (within: Pick<Locator, 'getByRole'>, name: string) => within.getByRole('button', { name, exact: true });
const row = (page: Page, name: RegExp) => page.getByRole('row', { name });
const textOf = (page: Page) => page.locator('body').innerText();

/** Buttons are disabled until the user's permissions are known. */
async function press(tab: DashboardTab, target: Locator): Promise<void> {
  await until(
    () => target.getAttribute('aria-disabled'),
    (value) => value === null,
  );
  await tab.pressOn(target);
}

/** Writes a status until the page shows it, because the controller, which may or may not find Helm, also writes one. */
async function showStatus(cluster: DashboardCluster, path: string, status: object, shown: Locator): Promise<void> {
  const write = async () => {
    await cluster.api('PATCH', `${path}/status`, JSON.stringify({ status }), { type: 'application/merge-patch+json' });
    return shown.isVisible();
  };
  await until(write, Boolean);
}

const failed = (message: string) => ({ conditions: [{ type: 'Ready', status: 'False', reason: 'Failed', message }] });

on('the list downloads only the newest revision of each release, and installs no CRD', async (t, cluster) => {
  const tab = await cluster.admin();
  const { page } = tab;
  const downloads: string[] = [];
  page.on('request', (request) =>
    downloads.push(...(/(?<=secrets\/sh\.helm\.release\.v1\.).*/.exec(request.url()) ?? [])),
  );
  await page.keyboard.type('gh');
  await page.getByText('No releases yet').waitFor();
  await cluster.apply(
    aNamespace('shop'),
    // As text, revision 9 would sort after 10.
    aReleaseSecret('shop', 'web', 10, {
      status: 'failed',
      chartVersion: '3.0.0',
      description: HOSTILE_TEXT,
      password: 'third-password',
      claim: 'cache',
    }),
    aReleaseSecret('shop', 'web', 9, {
      chartVersion: '2.0.0',
      password: 'second-password',
      notes: `Log in with second-password ${HOSTILE_TEXT}`,
    }),
    aReleaseSecret('shop', 'web', 8, { status: 'superseded' }),
    aReleaseSecret('default', 'web', 1),
  );
  await row(page, /^web shop Failed web-chart 3\.0\.0 10\.4 Helm 10 /).waitFor();
  await row(page, /^web default Deployed web-chart 1\.0\.0 /).waitFor();
  t.deepEqual(downloads.toSorted(), ['web.v1', 'web.v10']);
  t.deepEqual(await tab.accessibilityViolations(), []);
  await tab.pressOn(button(page, 'Failed or pending 1'));
  await row(page, /^web default/).waitFor({ state: 'detached' });
  await tab.pressOn(page.getByRole('link', { name: 'web', exact: true }));
  await row(page, /^PersistentVolumeClaim cache/).waitFor();
  await page.getByText('<img src=x onerror=alert(1)>').waitFor();
  t.regex(await textOf(page), /‹U\+202E›gnp\.exe/);
  t.deepEqual(await tab.accessibilityViolations(), []);
  t.notRegex(
    JSON.stringify(await cluster.get('/apis/apiextensions.k8s.io/v1/customresourcedefinitions?storedOnly=true')),
    /helmcharts/,
  );
});

on('values, manifests, notes and diffs stay hidden until they are revealed', async (t, cluster) => {
  const tab = await cluster.admin();
  const { page } = tab;
  await tab.go('/releases/shop/web?tab=history');
  const changes = page.getByRole('region', { name: 'Changes in revision 10' });
  await changes.getByText('PersistentVolumeClaim cache').waitFor();
  t.regex(
    await changes.innerText(),
    /2\.0\.0 to web-chart 3\.0\.0\.\s+Changed\s+Values\s+Changed\s+Secret web\s+Added\s+PersistentVolumeClaim cache$/,
  );
  t.notRegex(await page.content(), /-password/);
  await tab.pressOn(button(page, 'Reveal values'));
  const diff = page.getByRole('group', { name: 'Changes to Values' });
  t.regex(await diff.innerText(), /^-\s+password: second-password\s+\+\s+password: third-password$/);
  t.deepEqual(await tab.accessibilityViolations(), []);
  await tab.pressOn(button(page, 'Hide values'));
  await tab.go('/releases/shop/web?tab=values&revision=9');
  await page.getByText('The values are hidden').waitFor();
  t.notRegex(await page.content(), /-password/);
  await tab.pressOn(button(page, 'Reveal values'));
  await page.getByText('password: second-password').waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
  await tab.pressOn(button(page, 'Notes'));
  await page.getByText('Log in with second-password <img src=x').waitFor();
  await cluster.apply(aReleaseSecret('shop', 'web', 11, { status: 'failed' }));
  await page.getByText('The values are hidden').waitFor();
});

on('the Roll back buttons of the history fit a narrow phone', async (t, cluster) => {
  const tab = await cluster.admin();
  t.teardown(() => tab.page.setViewportSize(screenSizes.laptop));
  await tab.page.setViewportSize({ width: 375, height: 800 });
  await tab.go('/releases/shop/web?tab=history');
  const table = tab.page.getByRole('table', { name: 'Revisions' });
  const rollBack = (await table
    .getByRole('button', { name: /^Roll back/ })
    .last()
    .boundingBox())!;
  const card = (await tab.page.locator('.card', { has: table }).boundingBox())!;
  t.true(rollBack.x + rollBack.width <= card.x + card.width);
  t.deepEqual(await tab.accessibilityViolations(), []);
});

on("a failed rollback's manifest, which also has the earlier objects, lists each object once", async (t, cluster) => {
  const settings = (level: string) =>
    `---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: {level: ${level}}\n`;
  const record = { info: { status: 'failed' }, manifest: settings('earlier') + settings('own') };
  const secret = aReleaseSecret('default', 'twice', 1, { status: 'failed', content: gzipSync(JSON.stringify(record)) });
  await cluster.apply(secret);
  const tab = await cluster.admin();
  await tab.go('/releases/default/twice');
  await row(tab.page, /^ConfigMap settings/)
    .first()
    .waitFor();
  t.is(await row(tab.page, /^ConfigMap settings/).count(), 1);
  await cluster.api('DELETE', pathOf(secret));
});

on('a damaged or oversized release is reported, and the others are still listed', async (t, cluster) => {
  const tab = await cluster.admin();
  const contents = {
    huge: [gzipSync(Buffer.alloc(40 * 2 ** 20, ' ')), 'it expands to more than 32 MiB'],
    cut: [gzipSync('{"info":{}}').subarray(0, 15), "its content is not in Helm's format"],
    other: [Buffer.from('null'), "its content is not in Helm's format"],
  } as const;
  for (const [name, [content, cause]] of Object.entries(contents)) {
    await cluster.apply(aReleaseSecret('default', name, 1, { content }));
    await tab.go(`/releases/default/${name}`);
    await tab.page.getByText(`Cannot read the Secret sh.helm.release.v1.${name}.v1: ${cause}.`).first().waitFor();
  }
  await tab.go('/releases');
  await row(tab.page, /^huge default Deployed Unreadable/).waitFor();
  await row(tab.page, /^web default Deployed web-chart/).waitFor();
  for (const name of Object.keys(contents))
    t.is((await cluster.api('DELETE', pathOf(aReleaseSecret('default', name, 1)))).status, 200);
});

on('an editor sees the releases of their namespace, and why they cannot roll back', async (t, cluster) => {
  const tab = await cluster.editor('shop');
  const { page } = tab;
  await tab.go('/releases');
  await row(page, /^web shop/).waitFor();
  t.is(await row(page, /^web default/).count(), 0);
  await tab.go('/releases/shop/web');
  const reason = await until(
    () => button(page, 'Roll back').getAttribute('aria-description'),
    (text) => !text?.startsWith('Checking'),
  );
  t.is(reason, 'You need permission to create helmrollbacks.helm.troupe.dev in the namespace shop.');
  await tab.go('/releases/default/web');
  await page.getByText('Permission needed').waitFor();
});

on('a stack is one application, whose services have the names of the Compose file', async (t, cluster) => {
  const logging = (line: string) => ({ image: 'app', annotations: { 'simulated.troupe.dev/log': line } });
  // More services than can be merged by one search each.
  const workers = [1, 2, 3, 4, 5].map((number) => [`job_worker${number}`, { image: 'app' }]);
  const services = {
    my_db: { ...logging('database is ready'), volumes: ['data:/data'] },
    web: { ...logging('web is ready'), ports: ['8080:80'] },
    ...Object.fromEntries(workers),
  };
  await new StackCli(cluster.troupe.kubeconfig).deploy('wiki', { services, volumes: { data: {} } });
  const tab = await cluster.admin();
  const { page } = tab;
  await tab.go('/applications?filter=my_db');
  await row(page, /^wiki wiki .* 7\/7 Stack of 7 services/).waitFor();
  await tab.pressOn(page.getByRole('link', { name: 'wiki', exact: true }));
  await row(page, /^my_db .* 1\/1 /).waitFor();
  await row(page, /^web .* 8080:80$/).waitFor();
  await page.getByRole('heading', { name: /^my_db Deployment/ }).waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
  await page.keyboard.press('l');
  for (const line of ['database is ready', 'web is ready']) await page.getByRole('log').getByText(line).waitFor();
  t.true((await page.getByRole('combobox', { name: 'Workload' }).innerText()).includes('my_db'));
});

on('an application links to its Helm release', async (t, cluster) => {
  const workload = aWorkload('shop', 'web');
  const annotations = { 'meta.helm.sh/release-name': 'web', 'meta.helm.sh/release-namespace': 'shop' };
  await cluster.apply({ ...workload, metadata: { ...workload.metadata, annotations } });
  const tab = await cluster.admin();
  await tab.go('/applications/shop/web');
  await tab.pressOn(tab.page.getByRole('link', { name: 'Helm release web' }));
  await tab.page.getByRole('heading', { name: 'Revision 11' }).waitFor();
  t.is(new URL(tab.page.url()).pathname, '/releases/shop/web');
});

on('a HelmChart that has installed nothing is listed in its target namespace, with its error', async (t, cluster) => {
  const tab = await cluster.admin();
  const { page } = tab;
  await tab.go('/releases?filter=shop/');
  await row(page, /^web shop/).waitFor();
  const spec = {
    serviceAccountName: 'default',
    chartContent: 'AAAA',
    targetNamespace: 'shop',
    releaseName: 'search',
    suspend: true,
  };
  await cluster.apply({ apiVersion: 'helm.troupe.dev/v1', kind: 'HelmChart', metadata: { name: 'engine' }, spec });
  await row(page, /^search shop .* HelmChart/).waitFor();
  await tab.pressOn(page.getByRole('link', { name: 'search', exact: true }));
  const card = page.getByRole('region', { name: 'HelmChart' });
  const status = { ...failed('The installation failed.'), failures: 2, lastError: `Error: ${HOSTILE_TEXT}` };
  await showStatus(cluster, `${HELM_API}/default/helmcharts/engine`, status, card.getByText('Error: <img src=x'));
  t.regex(await card.innerText(), /default\/engine[^]*Ready[^]*Last error/);
  t.deepEqual(await tab.accessibilityViolations(), []);
  await tab.go('/releases/shop/search?tab=history');
  await page.getByText('No revisions yet').waitFor();
});

on('a rollback skips failed revisions, warns of a dropped claim, and reports its failure', async (t, cluster) => {
  await cluster.apply(aReleaseSecret('shop', 'web', 12, { status: 'failed', claim: 'cache' }));
  const tab = await cluster.admin();
  const { page } = tab;
  await tab.go('/releases/shop/web');
  await page.getByRole('heading', { name: 'Revision 12' }).waitFor();
  await press(tab, button(page, 'Roll back'));
  const dialog = page.getByRole('dialog', { name: 'Roll back web?' });
  await dialog.getByText('Data leaves the release').waitFor();
  t.regex(await dialog.innerText(), /helm -n shop rollback web 9$/m);
  t.notRegex(await page.content(), /-password/);
  t.deepEqual(await tab.accessibilityViolations(), []);
  await tab.pressOn(button(dialog, 'Roll back'));
  await dialog.waitFor({ state: 'detached' });
  const { items } = await cluster.get(`${HELM_API}/shop/helmrollbacks`);
  t.like(items, [{ spec: { releaseName: 'web', revision: 9 } }]);
  const alert = page.getByRole('alert').filter({ hasText: /The rollback to revision 9 failed\s*<img src=x/ });
  await showStatus(cluster, `${HELM_API}/shop/helmrollbacks/${items[0].metadata.name}`, failed(HOSTILE_TEXT), alert);
});
