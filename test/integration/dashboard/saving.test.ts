/** Saving changes only what the user changed, and the page reports truthfully what became of a request. */
import { dashboardPaths } from '../../../schemas/dashboard/protocol.js';
import { yamlText } from '../../../schemas/openapi/yaml-text.js';
import type { DashboardTab } from '../../harness/cluster/dashboard-tab.js';
import { onDashboard } from '../../harness/cluster/on-dashboard.js';
import { until } from '../../harness/deadlines.js';
import { aNamespace } from '../../harness/fixtures/example-applications.js';
import { advance, button, details, loseResponses, replaceText, yaml } from './page-parts.js';

const SHOP = '/api/v1/namespaces/shop';
const CUSTOM_SERVICES = '/apis/example.test/v1/namespaces/shop/services';

const inShop = (kind: string, name: string, fields: object = {}): object => ({
  apiVersion: 'v1',
  kind,
  metadata: { name, namespace: 'shop' },
  ...fields,
});
const aSecret = (password: string): object => inShop('Secret', 'db', { data: { password: btoa(password) } });

const on = await onDashboard({ nodes: 1 }, async (cluster) => {
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  await cluster.apply(aNamespace('shop'), aNamespace('prod'), {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'services.example.test' },
    spec: {
      group: 'example.test',
      scope: 'Namespaced',
      names: { kind: 'Service', plural: 'services' },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  });
  await until(
    () => cluster.get(CUSTOM_SERVICES),
    ({ items }) => items !== undefined,
  );
});

async function editAndSave(tab: DashboardTab, ref: string, change: (text: string) => string): Promise<void> {
  await tab.go(`/cluster?edit=${ref}`);
  await replaceText(tab, change);
  await advance(tab, 'Review changes');
  await advance(tab, 'Save');
  await tab.page.waitForURL('**/cluster');
}

async function reviewNew(tab: DashboardTab, manifest: object): Promise<void> {
  await tab.go('/cluster?ns=shop&create=configmaps');
  await replaceText(tab, () => yamlText(manifest));
  await advance(tab, 'Review changes');
}

async function discard(tab: DashboardTab): Promise<void> {
  await button(tab.page, 'Cancel').click();
  await button(tab.page, 'Discard').click();
}

on("a value under stringData conflicts with another person's change, even after the review", async (t, cluster) => {
  await cluster.apply(aSecret('first'));
  const tab = await cluster.admin();
  const conflict = tab.page.getByRole('group', { name: 'stringData.password' });
  await tab.go('/cluster?edit=secrets/shop/db');
  await replaceText(tab, (text) => `${text}stringData: {password: mine, user: café}\n`);
  await advance(tab, 'Review changes');
  await tab.page.getByText('password: first').waitFor();
  await cluster.apply(aSecret('second'));
  await advance(tab, 'Save');
  await conflict.getByText('second').waitFor();
  t.is(await button(tab.page, 'Save').count(), 0);
  t.deepEqual(await tab.accessibilityViolations(), []);
  await conflict.getByRole('radio', { name: 'Keep theirs' }).click();
  await advance(tab, 'Save');
  await tab.page.getByText('Saved db').waitFor();
  const user = Buffer.from('café').toString('base64');
  t.deepEqual((await cluster.get(`${SHOP}/secrets/db`)).data, { password: btoa('second'), user });
});

on('saving one key keeps a script with a line of one space, also if the response is lost', async (t, cluster) => {
  const script = '#!/bin/sh\nset -e\necho "starting the application now"\n \nexec /app/server\n  ';
  await cluster.apply(inShop('ConfigMap', 'script', { data: { level: 'info', 'run.sh': script } }));
  const tab = await cluster.admin();
  await loseResponses(tab.page, 'PATCH');
  await editAndSave(tab, 'configmaps/shop/script', (text) => text.replace('level: info', 'level: debug'));
  t.deepEqual((await cluster.get(`${SHOP}/configmaps/script`)).data, { level: 'debug', 'run.sh': script });
});

on('an edit points at an unknown field and at a wrong type', async (t, cluster) => {
  await cluster.apply(inShop('ConfigMap', 'typed'));
  const tab = await cluster.admin();
  await tab.go('/cluster?edit=configmaps/shop/typed');
  await replaceText(tab, (text) => `${text}datta: {a: b}\n`);
  await advance(tab, 'Review changes');
  await button(tab.page, 'Unknown field datta').waitFor();
  await replaceText(tab, (text) => text.replace('datta: {a: b}', 'immutable: maybe'));
  await advance(tab, 'Review changes');
  await button(tab.page, 'immutable: expected bool, but found string').waitFor();
  t.is(await tab.page.locator('.cm-lintRange-error').textContent(), 'immutable');
  await discard(tab);
});

on('an edit keeps a null in the list that it changes', async (t, cluster) => {
  const object = inShop('Service', 'nulls', { apiVersion: 'example.test/v1', spec: { items: [{ v: 1, z: null }] } });
  await cluster.api('POST', CUSTOM_SERVICES, JSON.stringify(object));
  await editAndSave(await cluster.admin(), 'services.example.test/shop/nulls', (text) => text.replace('v: 1', 'v: 2'));
  t.deepEqual((await cluster.get(`${CUSTOM_SERVICES}/nulls`)).spec.items, [{ v: 2, z: null }]);
});

on('an Event links to the kind of its own API group', async (t, cluster) => {
  const custom = inShop('Service', 'twin', { apiVersion: 'example.test/v1' });
  const involvedObject = { apiVersion: 'example.test/v1', kind: 'Service', namespace: 'shop', name: 'twin' };
  const event = inShop('Event', 'twin.1', {
    involvedObject,
    reason: 'Tested',
    message: 'About a twin',
    type: 'Normal',
  });
  await cluster.apply(custom, event);
  const tab = await cluster.admin();
  await tab.go('/events?filter=twin');
  await tab.page.getByRole('link', { name: 'service/twin' }).click();
  await details(tab).getByRole('heading', { name: 'twin' }).waitFor();
  t.is(new URL(tab.page.url()).searchParams.get('details'), 'Service.example.test/shop/twin');
  t.deepEqual(await tab.accessibilityViolations(), []);
});

on('Create finds out that a request without a response created its object, and creates it once', async (t, cluster) => {
  const tab = await cluster.admin();
  const labels = { response: 'lost' };
  for (const metadata of [
    { name: 'lost', labels },
    { generateName: 'lost-', labels },
  ]) {
    await reviewNew(tab, { apiVersion: 'v1', kind: 'Service', metadata, spec: { ports: [{ port: 80 }] } });
    await loseResponses(tab.page, 'POST');
    await advance(tab, 'Create');
    await details(tab).getByRole('heading', { name: 'lost' }).waitFor();
  }
  t.is((await cluster.get(`${SHOP}/services?labelSelector=response`)).items.length, 2);
});

on("Create does not take another person's object for its own, and admits an unknown result", async (t, cluster) => {
  const tab = await cluster.admin();
  await reviewNew(tab, inShop('ConfigMap', 'taken', { data: { owner: 'me' } }));
  await button(tab.page, 'Create').waitFor();
  await cluster.apply(inShop('ConfigMap', 'taken', { data: { owner: 'them' } }));
  await advance(tab, 'Create');
  await tab.page.getByRole('alert').getByText('configmaps "taken" already exists').waitFor();
  await replaceText(tab, (text) => text.replace('taken', 'unreachable'));
  await advance(tab, 'Review changes');
  await button(tab.page, 'Create').waitFor();
  await tab.page.route('**/configmaps**', (route) => route.abort());
  await advance(tab, 'Create');
  await tab.page.getByRole('alert').getByText('The result is unknown').waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
  await tab.page.unrouteAll();
  await discard(tab);
});

on('Create takes a List as kubectl prints it, and points at a mistake in an item', async (t, cluster) => {
  const tab = await cluster.admin();
  const copied = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'first', resourceVersion: '7', uid: 'old' } };
  await reviewNew(tab, { apiVersion: 'v1', kind: 'List', items: [copied, inShop('Secret', 'second', { datta: {} })] });
  await button(tab.page, 'Unknown field datta').waitFor();
  t.is(await tab.page.locator('.cm-lintRange-error').textContent(), 'datta');
  await replaceText(tab, (text) => text.replace('datta', 'data'));
  await advance(tab, 'Review changes');
  await advance(tab, 'Create');
  await details(tab).getByRole('heading', { name: 'first' }).waitFor();
  t.is((await cluster.get(`${SHOP}/secrets/second`)).kind, 'Secret');
});

on("Create's command and text name the same namespace when the top bar changes", async (t, cluster) => {
  const tab = await cluster.admin();
  await tab.go('/cluster?ns=shop&create=configmaps');
  await yaml(tab).getByText('namespace: shop').waitFor();
  await tab.go('/cluster?ns=prod&create=configmaps');
  await yaml(tab).getByText('namespace: prod').waitFor();
  await replaceText(tab, (text) => text.replace('example', 'typed'));
  await tab.go('/cluster?ns=shop&create=configmaps');
  await tab.page.getByRole('button', { name: 'Namespaces: shop' }).waitFor();
  t.regex(await tab.page.getByRole('main').innerText(), /kubectl -n prod create.*name: typed\s+namespace: prod/s);
  await discard(tab);
});

on("a Secret's unsaved text survives an expired session if the user follows the advice", async (t, cluster) => {
  await cluster.apply(aSecret('first'));
  const tab = await cluster.admin();
  await tab.go('/cluster?edit=secrets/shop/db');
  await replaceText(tab, (text) => `${text}stringData: {note: unsaved}\n`);
  const headers = { authorization: `Bearer ${await tab.evaluate<string>("localStorage['troupe.session']")}` };
  await tab.evaluate(
    `fetch('${dashboardPaths.session}', ${JSON.stringify({ method: 'DELETE', headers })}).then(() => 0)`,
  );
  await tab.page.getByRole('dialog').getByText('log in from a new tab').waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
  const other = await tab.page.context().newPage();
  await other.goto(await cluster.link());
  await tab.page.getByRole('dialog').waitFor({ state: 'detached' });
  await other.close();
  t.regex(await yaml(tab).innerText(), /note: unsaved/);
  await discard(tab);
});

on('a logout that does not reach the server is reported, and can be repeated', async (t, cluster) => {
  const tab = await cluster.admin();
  const { page } = tab;
  const headers = { authorization: `Bearer ${await tab.evaluate<string>("localStorage['troupe.session']")}` };
  const statusOfToken = (): Promise<number> =>
    tab.evaluate(`fetch('/api', ${JSON.stringify({ headers })}).then(({ status }) => status)`);
  await page.route(`**${dashboardPaths.session}`, (route) => route.abort());
  await page.getByRole('button', { name: 'Account' }).click();
  await page.getByText('Log out').click();
  const dialog = page.getByRole('dialog', { name: 'You may still be logged in' });
  await dialog.waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
  t.is(await statusOfToken(), 200);
  await page.unrouteAll();
  await button(dialog, 'Try again').click();
  await page.getByRole('heading', { name: 'Log in to Troupe' }).waitFor();
  t.is(await statusOfToken(), 401);
});
