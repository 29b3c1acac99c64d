import type { Page } from 'playwright-core';
import { waitFor } from '../../harness/deadlines.js';
import { HOSTILE_TEXT } from '../../harness/fixtures/example-applications.js';
import { onDashboard } from '../../harness/cluster/on-dashboard.js';

const WIDGETS = '/apis/example.com/v1/namespaces/shop/widgets';
const WIDGET_COUNT = 260;

const widgetDefinition = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'widgets.example.com' },
  spec: {
    group: 'example.com',
    scope: 'Namespaced',
    names: { plural: 'widgets', kind: 'Widget', shortNames: ['wg'] },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
        additionalPrinterColumns: [
          { name: 'Size', type: 'integer', jsonPath: '.size' },
          { name: 'Note', type: 'string', jsonPath: '.note', priority: 1 },
        ],
      },
    ],
  },
};

const aWidget = (size: number) => ({
  apiVersion: 'example.com/v1',
  kind: 'Widget',
  metadata: { name: `w-${size}`, labels: { tens: String(Math.floor(size / 10)) } },
  size,
  note: HOSTILE_TEXT,
  status: { phase: size === 7 ? 'Failed' : 'Ready' },
});

const aConfigMap = (name: string, namespace = 'shop') => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, namespace, labels: { app: 'test' } },
});

const on = await onDashboard({ nodes: 2 }, async (cluster) => {
  await cluster.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } }, widgetDefinition);
  await cluster.apply(aConfigMap('b'), aConfigMap('c'), aConfigMap('d'), aConfigMap('foreign', 'default'));
  await waitFor(async () => (await cluster.api('GET', WIDGETS)).status === 200);
  for (let first = 0; first < WIDGET_COUNT; first += 20)
    await Promise.all(
      Array.from({ length: 20 }, (_, i) => cluster.api('POST', WIDGETS, JSON.stringify(aWidget(first + i)))),
    );
});

const namesOn = (page: Page) => page.locator('.resources-name').allTextContents();

const waitForFirst = (page: Page, ...expected: string[]) =>
  waitFor(async () => (await namesOn(page)).slice(0, expected.length).join() === expected.join());

on(
  'a custom resource is found by its short name, and sorted, filtered and scrolled by keyboard',
  async (t, cluster) => {
    const tab = await cluster.admin();
    const { page } = tab;
    await tab.go('/resources/nodes');
    await tab.pressOn(page.getByRole('button', { name: 'All kinds' }));
    await page.keyboard.type('wg');
    await page.getByRole('link', { name: 'Widgets' }).waitFor();
    t.deepEqual(await tab.accessibilityViolations(), []);
    await page.keyboard.press('Enter');
    await waitForFirst(page, 'w-0', 'w-1', 'w-10');
    await tab.pressOn(page.getByRole('checkbox', { name: 'Wide' }), 'Space');
    await tab.pressOn(page.getByRole('button', { name: 'Size' }));
    await waitForFirst(page, 'w-0', 'w-1', 'w-2');
    t.true((await page.getByRole('row').nth(1).textContent())!.includes(HOSTILE_TEXT.slice(0, 10)));
    t.deepEqual(await tab.accessibilityViolations(), []);

    await page.keyboard.press('j');
    await page.keyboard.press('End');
    await page.getByRole('gridcell', { name: 'w-259', exact: true }).waitFor();
    t.true((await page.getByRole('row').count()) < 50);
    await page.keyboard.press('Enter');
    await page.getByRole('heading', { name: 'w-259' }).waitFor();
    await page.keyboard.press('Escape');

    await page.keyboard.press('/');
    await page.keyboard.type('tens in (0, 11) w-1');
    await waitForFirst(page, 'w-1', 'w-110');
    await page.getByText('11 Widgets').waitFor();
    await page.keyboard.type('zz');
    await tab.pressOn(page.getByRole('button', { name: 'Clear the filter' }));
    await tab.pressOn(page.getByRole('button', { name: 'Failed 1' }));
    await waitForFirst(page, 'w-7');
    t.is(new URL(page.url()).search, '?wide=1&sort=Size&status=Failed');
  },
);

on('rows keep their places under the pointer, and catch up when it leaves', async (t, cluster) => {
  const tab = await cluster.admin();
  await tab.go('/resources/configmaps?filter=app%3Dtest');
  await waitForFirst(tab.page, 'foreign', 'b', 'c', 'd');
  await tab.page.getByRole('row').nth(2).hover();
  await cluster.apply(aConfigMap('a'));
  await waitForFirst(tab.page, 'foreign', 'b', 'c', 'd', 'a');
  await tab.page.mouse.move(0, 0);
  await waitForFirst(tab.page, 'foreign', 'a', 'b', 'c', 'd');
  t.is((await namesOn(tab.page)).length, 5);
});

on(
  'an editor of one namespace sees only its objects, deletes a selection, and loses the table with the role',
  async (t, cluster) => {
    const tab = await cluster.editor('shop');
    const { page } = tab;
    await tab.go('/resources/nodes');
    await page.getByText('You need permission to list and watch nodes').waitFor();
    await page.locator('button[aria-description*="permission to create nodes"]').waitFor();
    t.deepEqual(await tab.accessibilityViolations(), []);

    await tab.go('/resources/configmaps?filter=app%3Dtest');
    await waitForFirst(page, 'a', 'b', 'c', 'd');
    for (const key of ['j', 'x', 'ArrowDown', 'Space']) await page.keyboard.press(key);
    await page.getByText('2 selected').waitFor();
    const enabled = page.locator('button:not([aria-disabled])', { hasText: 'Delete' });
    await tab.pressOn(enabled);
    await tab.pressOn(page.getByRole('dialog').locator(enabled));
    await waitForFirst(page, 'c', 'd');
    t.is((await cluster.get('/api/v1/namespaces/shop/configmaps?labelSelector=app')).items.length, 2);

    await cluster.api('DELETE', '/apis/rbac.authorization.k8s.io/v1/namespaces/shop/rolebindings/editor');
    await page.getByText('You need permission to list and watch configmaps').waitFor();
    await page.locator('button[aria-description*="permission to create configmaps"]').waitFor();
    await cluster.editorKubeconfig('shop');
    await waitForFirst(page, 'c', 'd');
  },
);

on('a kind that the server does not store is listed too', async (t, cluster) => {
  const tab = await cluster.admin();
  await tab.go('/resources/componentstatuses');
  await tab.page.getByRole('gridcell', { name: 'scheduler', exact: true }).waitFor();
  t.is(await tab.page.getByRole('columnheader').getByRole('button').count(), 0);
});

on('the counts by status follow pods as they start, and sorting by status puts trouble first', async (t, cluster) => {
  const tab = await cluster.admin();
  await tab.go('/resources/pods');
  await tab.page.getByText('No Pods').waitFor();
  const aPod = (name: string, cpu: string) => {
    const containers = [{ name: 'main', image: 'example.test/web', resources: { requests: { cpu } } }];
    return { apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace: 'shop' }, spec: { containers } };
  };
  await cluster.apply(aPod('api', '10m'), aPod('cart', '10m'), aPod('trainer', '9000'));
  await tab.page.getByRole('button', { name: 'Running 2' }).waitFor();
  await tab.page.getByRole('button', { name: 'Unschedulable 1' }).waitFor();
  await tab.pressOn(tab.page.getByRole('button', { name: 'Status', exact: true }));
  await waitForFirst(tab.page, 'trainer', 'api', 'cart');
  t.is(await tab.page.locator('[aria-sort=ascending]').textContent(), 'Status');
});

on('selected nodes are cordoned together', async (t, cluster) => {
  const tab = await cluster.admin();
  await tab.go('/resources/nodes');
  await tab.pressOn(tab.page.getByRole('checkbox', { name: 'Select 2 rows' }), 'Space');
  const cordon = tab.page.locator('button:not([aria-disabled])', { hasText: /^Cordon$/ });
  await tab.pressOn(cordon);
  await tab.pressOn(tab.page.getByRole('dialog').locator(cordon));
  await tab.page.getByRole('button', { name: 'Ready,SchedulingDisabled 2' }).waitFor();
  t.like((await cluster.get('/api/v1/nodes')).items, [
    { spec: { unschedulable: true } },
    { spec: { unschedulable: true } },
  ]);
});
