/** Login, the shell, the details panel, the actions and the editor, all by keyboard. */
import { dashboardPaths } from '../../../schemas/dashboard/protocol.js';
import { ExactNumber } from '../../../schemas/json/exact-number.js';
import { until } from '../../harness/deadlines.js';
import { aNamespace, aWorkload, HOSTILE_TEXT } from '../../harness/fixtures/example-applications.js';
import { rollOut } from '../../harness/cluster/example-cluster.js';
import { onDashboard } from '../../harness/cluster/on-dashboard.js';
import { advance, button, details, replaceText, yaml } from './page-parts.js';

const SETTINGS = '/api/v1/namespaces/shop/configmaps/settings';
const WEB = '/apis/apps/v1/namespaces/shop/deployments/web';
const PASSWORD = 'correct horse';

const settings = (data: object) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name: 'settings', namespace: 'shop', annotations: { note: HOSTILE_TEXT } },
  data,
});
const budget = (minAvailable: number) => ({
  apiVersion: 'policy/v1',
  kind: 'PodDisruptionBudget',
  metadata: { name: 'web', namespace: 'shop' },
  spec: { minAvailable, selector: { matchLabels: { app: 'web' } } },
});

const on = await onDashboard({ nodes: 2 }, async (cluster) => {
  const annotations = {
    'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify({ stringData: { password: PASSWORD } }),
  };
  await cluster.apply(aNamespace('shop'), {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'db', namespace: 'shop', annotations },
    data: { password: btoa(PASSWORD) },
  });
  await rollOut(cluster, aWorkload('shop', 'web'));
});

on('the administrator is logged in, and the palette, shortcuts and namespace picker work', async (t, cluster) => {
  const tab = await cluster.admin();
  const { page } = tab;
  await page.getByRole('status', { name: 'Connection' }).getByText('Live').waitFor();
  await tab.pressOn(page.getByRole('button', { name: 'Namespaces: All namespaces' }));
  await page.getByRole('checkbox', { name: 'Include shop' }).waitFor();
  await page.keyboard.type('sho');
  await page.keyboard.press('Enter');
  await page.keyboard.type('ga');
  await page.waitForURL('**/applications?ns=shop');

  await page.keyboard.press('?');
  await page.getByRole('dialog', { name: 'Keyboard shortcuts' }).waitFor();
  await page.keyboard.press('Escape');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  await page.keyboard.press('Control+k');
  await page.getByRole('combobox', { name: 'Search' }).waitFor();
  await page.keyboard.type('deploy we');
  await page.getByRole('option', { name: 'web Deployment in shop' }).waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
  await page.keyboard.press('Enter');
  await details(tab).getByText('example.test/web:1.0.0').waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
  await page.keyboard.press('Escape');
  await details(tab).waitFor({ state: 'detached' });
});

for (const user of ['administrator', 'editor'])
  on(`an edit by the ${user} is merged with another change, and the user decides the conflict`, async (t, cluster) => {
    await cluster.apply(settings({ color: 'red', size: 'small', shape: 'round' }));
    const tab = await (user === 'editor' ? cluster.editor('shop') : cluster.admin());
    const { page } = tab;
    await tab.go('/cluster?details=configmaps/shop/settings');
    await details(tab).getByText('<img src=x onerror=alert(1)>').getByText('‹U+202E›gnp.exe').waitFor();
    await button(details(tab), 'Edit').waitFor();
    await page.keyboard.press('e');
    await replaceText(tab, (text) =>
      text
        .replace('color: red', 'color: green')
        .replace('round', 'square')
        .replace(/ {2}annotations:\n.*\n/, ''),
    );
    await cluster.apply(settings({ color: 'blue', size: 'large', shape: 'round' }));
    await page.getByText('The object has changed on the server').waitFor();
    await advance(tab, 'Review changes');

    const conflict = page.getByRole('group', { name: 'data.color' });
    await conflict.waitFor();
    t.is(await button(page, 'Save').count(), 0);
    if (user === 'editor') t.deepEqual(await tab.accessibilityViolations(), []);
    await tab.pressOn(conflict.getByRole('radio', { name: 'Keep mine' }), 'Space');
    await button(page, 'Save').waitFor();
    if (user === 'administrator') {
      await cluster.apply(settings({ color: 'black', size: 'large', shape: 'round' }));
      await advance(tab, 'Save');
      await page.getByText('Not saved: the object changed again').waitFor();
      t.is((await cluster.get(SETTINGS)).data.color, 'black');
      await tab.pressOn(conflict.getByRole('radio', { name: 'Keep mine' }), 'Space');
    }
    const sent = page.waitForRequest((request) => request.method() === 'PATCH' && !request.url().includes('dryRun'));
    await advance(tab, 'Save');
    await page.getByText('Saved settings').waitFor();
    t.deepEqual(
      (await sent).postDataJSON().filter(({ path }: { path: string }) => path.startsWith('/data')),
      [
        { op: 'add', path: '/data/color', value: 'green' },
        { op: 'add', path: '/data/shape', value: 'square' },
      ],
    );
    t.deepEqual((await cluster.get(SETTINGS)).data, { color: 'green', shape: 'square', size: 'large' });
  });

on('an edit keeps the digits of a large integer in a list', async (t, cluster) => {
  const digits = '3544790567247868102';
  const tolerations = [
    { key: 'old', operator: 'Exists', effect: 'NoExecute', tolerationSeconds: new ExactNumber(digits) },
  ];
  const template = { spec: { containers: [{ name: 'c', image: 'x' }], tolerations } };
  await cluster.apply({
    apiVersion: 'v1',
    kind: 'PodTemplate',
    metadata: { name: 'large', namespace: 'shop' },
    template,
  } as never);
  const tab = await cluster.admin();
  await tab.go('/cluster?edit=podtemplates/shop/large');
  await replaceText(tab, (text) => text.replace('key: old', 'key: new'));
  await advance(tab, 'Review changes');
  const sent = tab.page.waitForRequest((request) => request.method() === 'PATCH' && !request.url().includes('dryRun'));
  await advance(tab, 'Save');
  t.regex((await sent).postData()!, new RegExp(`"key":"new".*"tolerationSeconds":${digits}`));
  await tab.page.getByText('Saved large').waitFor();
});

on('the editor completes fields, points at mistakes, and creates several objects', async (t, cluster) => {
  const tab = await cluster.editor('shop');
  const { page } = tab;
  await tab.go('/cluster?create=configmaps');
  await replaceText(
    tab,
    () =>
      '\ufeffapiVersion: v1\r\nkind: ConfigMap\r\nmetadata: {name: one}\r\n---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: Two}\ndatta: {}\n',
  );
  await page.keyboard.type('immu');
  await page.getByRole('option', { name: 'immutable boolean' }).waitFor();
  await page.keyboard.type('table: yes');
  await advance(tab, 'Review changes');
  await page.getByRole('button', { name: 'Unknown field datta' }).waitFor();
  t.is(await page.locator('.cm-lintRange-error').textContent(), 'datta');
  t.deepEqual(await tab.accessibilityViolations(), []);
  await replaceText(tab, (text) => text.replace('datta', 'data').replace(/^.*apiVersion/, 'apiVersion'));
  await advance(tab, 'Review changes');
  await page.getByRole('button', { name: 'metadata.name: Invalid value: "Two"' }).waitFor();
  t.is((await cluster.get('/api/v1/namespaces/shop/configmaps/one')).code, 404);
  await replaceText(tab, (text) => text.replace('Two', 'two').replace('yes', 'maybe'));
  await advance(tab, 'Review changes');
  await page.getByRole('button', { name: 'immutable: expected bool, but found string' }).waitFor();
  await replaceText(tab, (text) => text.replace('maybe', 'yes'));
  await advance(tab, 'Review changes');
  await advance(tab, 'Create');
  await details(tab).getByRole('heading', { name: 'one' }).waitFor();
  t.true((await cluster.get('/api/v1/namespaces/shop/configmaps/two')).immutable);
});

on("a Secret's values are shown only on request, and its draft is not stored", async (t, cluster) => {
  const tab = await cluster.editor('shop');
  await tab.go('/cluster?details=secrets/shop/db&details-tab=yaml');
  await details(tab).getByText('kind: Secret').waitFor();
  t.notRegex(await tab.page.content(), new RegExp(`${PASSWORD}|${btoa(PASSWORD)}`));
  await tab.pressOn(details(tab).getByRole('tab', { name: 'YAML' }), 'Home');
  await button(tab.page, 'Reveal values').waitFor();
  t.false((await tab.page.content()).includes(PASSWORD));
  await tab.pressOn(button(tab.page, 'Reveal values'));
  await details(tab).getByText(PASSWORD).waitFor();
  await button(details(tab), 'Edit').waitFor();
  await tab.page.keyboard.press('e');
  await replaceText(tab, (text) => `${text}# edited\n`);
  await tab.page.getByText('Unsaved').waitFor();
  t.false((await tab.evaluate<string>('JSON.stringify([sessionStorage, localStorage])')).includes(btoa(PASSWORD)));
});

on('a user with edit can scale and restart, and sees why a node cannot be drained', async (t, cluster) => {
  const tab = await cluster.editor('shop');
  const { page } = tab;
  await tab.go('/cluster?details=deployments.apps/shop/web');
  await tab.pressOn(button(details(tab), 'Scale'));
  await page.getByRole('spinbutton', { name: 'Replicas (now 2)' }).waitFor();
  await page.keyboard.type('3');
  await page.getByRole('dialog').getByText('kubectl -n shop scale deployment/web --replicas=3').waitFor();
  await page.keyboard.press('Enter');
  await page.getByText('Scaled web to 3 replicas').waitFor();
  t.is((await cluster.get(WEB)).spec.replicas, 3);
  await tab.pressOn(button(details(tab), 'Restart'));
  await tab.pressOn(button(page.getByRole('dialog'), 'Restart'));
  await page.getByText('Restarting web').waitFor();
  t.truthy((await cluster.get(WEB)).spec.template.metadata.annotations['kubectl.kubernetes.io/restartedAt']);

  const node = (await cluster.get('/api/v1/nodes')).items[0].metadata.name;
  await tab.go(`/cluster?details=nodes/${node}`);
  await details(tab).getByText('cannot get resource "nodes"').waitFor();
  const group = 'rbac.authorization.k8s.io';
  const metadata = { name: 'read-nodes' };
  await cluster.apply(
    {
      apiVersion: `${group}/v1`,
      kind: 'ClusterRole',
      metadata,
      rules: [{ apiGroups: [''], resources: ['nodes'], verbs: ['get'] }],
    },
    {
      apiVersion: `${group}/v1`,
      kind: 'ClusterRoleBinding',
      metadata,
      roleRef: { apiGroup: group, kind: 'ClusterRole', ...metadata },
      subjects: [{ kind: 'ServiceAccount', name: 'editor', namespace: 'shop' }],
    },
  );
  await tab.pressOn(details(tab).getByRole('button', { name: 'Drain', disabled: true }));
  await page.getByRole('tooltip', { name: 'You need permission to patch nodes' }).waitFor();
  t.is(await page.getByRole('dialog').count(), 0);
});

on(
  'a drain asks before it loses data, names the budget that blocks it, and finishes when that allows',
  async (t, cluster) => {
    await rollOut(
      cluster,
      aWorkload('shop', 'web', { replicas: 3 }),
      aWorkload('shop', 'agent', { kind: 'DaemonSet' }),
    );
    const node = (await cluster.get('/api/v1/namespaces/shop/pods?labelSelector=app%3Dweb')).items[0].spec.nodeName;
    const spec = {
      nodeName: node,
      terminationGracePeriodSeconds: 1,
      containers: [{ name: 'a', image: 'example.test/a' }],
      volumes: [{ name: 'a', emptyDir: {} }],
    };
    await cluster.apply(budget(3), {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'scratch', namespace: 'shop' },
      spec,
    });
    const tab = await cluster.admin();
    const dialog = tab.page.getByRole('dialog');
    await tab.go(`/cluster?details=nodes/${node}`);
    await tab.pressOn(button(details(tab), 'Drain'));
    await dialog.getByText('shop/web needs 3 healthy pods and has 3').waitFor();
    for (const name of ['no controller will recreate: shop/scratch', 'emptyDir data of: shop/scratch']) {
      t.is(await button(dialog, 'Drain').count(), 0);
      await tab.pressOn(dialog.getByRole('checkbox', { name }), 'Space');
    }
    await tab.pressOn(button(dialog, 'Drain'));
    await dialog.getByText('The disruption budget web needs 3 healthy pods').first().waitFor();
    t.deepEqual(await tab.accessibilityViolations(), []);
    await cluster.apply(budget(0));
    await dialog.getByText('The node is drained').waitFor();
    const left = await cluster.get(`/api/v1/namespaces/shop/pods?fieldSelector=spec.nodeName%3D${node}`);
    t.deepEqual(
      left.items.map(({ metadata }: { metadata: { labels?: { app: string } } }) => metadata.labels?.app),
      ['agent'],
    );
    await tab.pressOn(button(dialog, 'Done'));
    await tab.pressOn(button(details(tab), 'Uncordon'));
    await until(
      () => cluster.get(`/api/v1/nodes/${node}`),
      (found) => !found.spec.unschedulable,
    );
  },
);

on('deleting asks first, and names the dependents', async (t, cluster) => {
  const tab = await cluster.editor('shop');
  const dialog = tab.page.getByRole('dialog', { name: 'Delete Deployment web?' });
  await tab.go('/cluster?details=deployments.apps/shop/web');
  await tab.pressOn(button(details(tab), 'Delete'));
  await dialog.getByText('2 ReplicaSets: web-').waitFor();
  await dialog.getByText(/\d Pods: web-/).waitFor();
  t.is((await cluster.get(WEB)).kind, 'Deployment');
  await tab.pressOn(button(dialog, 'Delete'));
  await tab.page.getByText('Deleted Deployment web').waitFor();
  t.is((await cluster.get(WEB)).code, 404);
});

on(
  'a custom resource with unexpected fields has details, and its definition is deleted only by name',
  async (t, cluster) => {
    const name = 'widgets.example.test';
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
    const additionalPrinterColumns = [{ name: 'Size', type: 'string', jsonPath: '.spec.size' }];
    const versions = [{ name: 'v1', served: true, storage: true, schema, additionalPrinterColumns }];
    const spec = { group: 'example.test', scope: 'Namespaced', names: { kind: 'Widget', plural: 'widgets' }, versions };
    await cluster.apply({
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name },
      spec,
    });
    await until(
      () => cluster.get('/apis/example.test/v1/widgets'),
      ({ items }) => items !== undefined,
    );
    await cluster.apply({
      apiVersion: 'example.test/v1',
      kind: 'Widget',
      metadata: { name: 'odd', namespace: 'shop' },
      spec: { size: 'enormous', rules: 'none', containers: [null, { name: 'a', ports: 7 }], tls: true },
      status: { conditions: [{ type: 'Ready', status: false }] },
    });
    const tab = await cluster.admin();
    await tab.go(`/cluster?details=${name}/shop/odd`);
    await details(tab).getByText('enormous').waitFor();
    await tab.go(`/cluster?details=crd/${name}`);
    await details(tab).getByRole('heading', { name }).waitFor();
    await tab.pressOn(button(details(tab), 'Delete'));
    const dialog = tab.page.getByRole('dialog');
    await dialog.getByText('1 Widget: odd').waitFor();
    t.is(await button(dialog, 'Delete').count(), 0);
    await tab.page.keyboard.type(name);
    await tab.page.keyboard.press('Enter');
    await until(
      () => cluster.get(`/apis/apiextensions.k8s.io/v1/customresourcedefinitions/${name}`),
      ({ code }) => code === 404,
    );
  },
);

on('unsaved edits survive a crash of the server, a reload and an expired login', async (t, cluster) => {
  const tab = await cluster.admin();
  const { page } = tab;
  await tab.go('/cluster?edit=configmaps/shop/settings');
  await replaceText(tab, (text) => text.replace('size: large', 'size: huge'));
  const banner = page.getByRole('region', { name: 'Disconnected' });
  await cluster.troupe.crash(async () => {
    await banner.waitFor();
    t.is(await button(page, 'Review changes').count(), 0);
  });
  await page.getByRole('dialog', { name: 'Your session has expired' }).waitFor();
  const afterCrash = await page.context().newPage();
  await afterCrash.goto(await cluster.link());
  await banner.waitFor({ state: 'detached' });
  await afterCrash.close();
  await yaml(tab).getByText('size: huge').waitFor();
  await page.reload();
  await yaml(tab).getByText('size: huge').waitFor();

  await tab.evaluate(
    `fetch(${JSON.stringify(dashboardPaths.session)}, { method: 'DELETE', headers: { authorization: 'Bearer ' + localStorage['troupe.session'] } }).then(() => 0)`,
  );
  await page.getByRole('dialog').waitFor();
  const other = await page.context().newPage();
  await other.goto(await cluster.link());
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  await other.close();
  await advance(tab, 'Review changes');
  await advance(tab, 'Save');
  await page.getByText('Saved settings').waitFor();
  t.is((await cluster.get(SETTINGS)).data.size, 'huge');
});
