/** The overview, applications, rollouts and logs, by keyboard, for an administrator and for an editor. */
import { readFileSync } from 'node:fs';
import type { Locator } from 'playwright-core';
import { type DashboardCluster, EDITOR, pathOf } from '../../harness/cluster/dashboard-cluster.js';
import type { DashboardTab } from '../../harness/cluster/dashboard-tab.js';
import { until } from '../../harness/deadlines.js';
import {
  aNamespace,
  anIngress,
  aService,
  aWorkload,
  HOSTILE_TEXT,
} from '../../harness/fixtures/example-applications.js';
import { aCrashingWorkload, CRASH_LINE, rollOut } from '../../harness/cluster/example-cluster.js';
import { onDashboard } from '../../harness/cluster/on-dashboard.js';

const on = await onDashboard({ nodes: 2 });

/** Each works in a namespace of its own. */
const users = [
  { title: 'an administrator', namespace: 'billing', open: (cluster: DashboardCluster) => cluster.admin() },
  { title: 'an editor', namespace: 'shop', open: (cluster: DashboardCluster) => cluster.editor('shop') },
];
const button = (within: Pick<Locator, 'getByRole'>, name: string) => within.getByRole('button', { name, exact: true });
const web = (namespace: string, version: string) =>
  aWorkload(namespace, 'web', { version, simulated: { log: `serving ${version}` } });
const isEnabled = (target: Locator) =>
  until(
    () => target.getAttribute('aria-disabled'),
    (value) => value === null,
  );

/** Buttons are disabled until the user's permissions are known. */
async function press(tab: DashboardTab, target: Locator): Promise<void> {
  await isEnabled(target);
  await tab.pressOn(target);
}

on('an empty cluster offers the demo', async (t, cluster) => {
  const { page } = await cluster.admin();
  await page.getByText('Nothing runs here yet').waitFor();
  t.true(await page.getByText('troupe up --demo').isVisible());
});

on(
  'the overview is quiet while all is healthy, and then shows each user the problems that they may see',
  async (t, cluster) => {
    const namespaces = users.map(({ namespace }) => namespace);
    await cluster.apply(
      ...namespaces.flatMap((name) => [
        aNamespace(name),
        aService(name, 'api'),
        anIngress(name, name, { '/v1': 'api' }),
      ]),
    );
    await rollOut(
      cluster,
      ...namespaces.flatMap((name) => [aWorkload(name, 'api', { changeCause: 'First release' }), web(name, '1')]),
    );
    const admin = await cluster.admin();
    await admin.page.getByRole('heading', { name: 'No problems found' }).waitFor();
    await cluster.apply(
      ...namespaces.map((name) => aCrashingWorkload(name, 'api', { version: '2.0.0', changeCause: 'Second release' })),
    );
    const editor = await cluster.editor('shop');
    await admin.page.getByRole('heading', { name: '2 problems' }).waitFor();
    await editor.page.getByRole('heading', { name: '1 problem' }).waitFor();
    t.notRegex(await editor.page.getByRole('main').innerText(), /billing|Permission needed/);
    t.deepEqual(await admin.accessibilityViolations(), []);
  },
);

for (const { title, namespace, open } of users) {
  on(`${title} finds the cause of a crash loop, and rolls back`, async (t, cluster) => {
    const tab = await open(cluster);
    const { page } = tab;
    const problem = page.getByRole('article', { name: `${namespace}/api Crash loop` });
    await problem.getByText(CRASH_LINE).waitFor();
    await problem.getByText('revision 2, from').waitFor();
    t.regex(await problem.innerText(), /Container api exits with code 1 again and again/);
    await press(tab, button(problem, 'Open log'));
    await page.getByRole('log').getByText(CRASH_LINE).waitFor();
    await page.getByRole('combobox', { name: 'Run' }).selectOption('');
    await page
      .getByRole('log')
      .getByText(/restarted \(restart \d+\)/)
      .first()
      .waitFor();
    await press(tab, button(page, 'Close tab'));

    await press(tab, button(problem, 'Roll back'));
    const dialog = page.getByRole('dialog', { name: 'Roll back api?' });
    await dialog.waitFor();
    t.regex(await dialog.innerText(), /-\s+- image: \S+api:2\.0\.0|-\s+image: \S+api:2\.0\.0/);
    t.regex(await dialog.innerText(), /rollout undo deployment\/api --to-revision=1/);
    if (namespace === 'shop') t.deepEqual(await tab.accessibilityViolations(), []);
    await press(tab, button(dialog, 'Roll back'));
    await problem.waitFor({ state: 'detached' });
    const { metadata, spec } = await until(
      () => cluster.get(pathOf(aWorkload(namespace, 'api'))),
      (found) => found.metadata.annotations['deployment.kubernetes.io/revision'] !== '2',
    );
    t.like(metadata.annotations, {
      'kubernetes.io/change-cause': 'First release',
      'deployment.kubernetes.io/revision': '3',
    });
    t.deepEqual(
      [spec.template.spec.containers[0].image, spec.template.metadata.labels],
      ['example.test/api:1.0.0', { app: 'api' }],
    );
  });

  on(`${title} follows logs across a rollout, and searches them`, async (t, cluster) => {
    const tab = await open(cluster);
    const { page } = tab;
    await tab.go(`/applications/${namespace}/web?tab=logs`);
    const serving = async () => (await page.getByRole('log').innerText()).match(/serving \d/g) ?? [];
    await until(serving, (lines) => lines.length === 2);
    await rollOut(cluster, web(namespace, '2'));
    t.deepEqual(await until(serving, (lines) => lines.length >= 4), [
      'serving 1',
      'serving 1',
      'serving 2',
      'serving 2',
    ]);
    await tab.pressOn(page.getByRole('searchbox', { name: 'Search logs' }), 'S');
    await page.keyboard.type('ERVING 2');
    await until(
      () => page.getByRole('log').locator('.log-text').allInnerTexts(),
      (lines) => lines.join() === 'serving 2,serving 2',
    );
    t.is(await page.getByRole('log').locator('mark').count(), 2);
  });
}

on('the tree leads from the Ingress to the pods, and a rollout can be paused and compared', async (t, cluster) => {
  const tab = await cluster.editor('shop');
  const { page } = tab;
  await tab.go('/applications');
  await page.getByRole('link', { name: 'web' }).waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
  await tab.pressOn(page.getByRole('link', { name: 'api', exact: true }));
  const tree = page.getByRole('list', { name: 'From Ingress to the pods of api' });
  await press(tab, button(tree, '2 pods ready'));
  t.regex(
    await tree.innerText(),
    /Ingress\s+shop\s+shop\.example\.test\/v1\s+Service\s+api.*Deployment.*Revision 3.*api-\S+\s+Running/s,
  );
  t.deepEqual(await tab.accessibilityViolations(), []);
  t.deepEqual((await cluster.get('/apis/apiextensions.k8s.io/v1/customresourcedefinitions?storedOnly=true')).items, []);
  await tab.pressOn(page.getByRole('tab', { name: 'Overview' }), 'ArrowRight');
  await page.getByRole('region', { name: 'Changes in revision 3' }).getByText('api:2.0.0').waitFor();
  await press(tab, button(page, 'Pause rollout'));
  await button(page, 'Resume rollout').waitFor();
  t.true((await cluster.get(pathOf(aWorkload('shop', 'api')))).spec.paused);
  t.is(await button(page, 'Roll back to revision 2').getAttribute('aria-description'), 'Resume the rollout first.');
  t.deepEqual(await tab.accessibilityViolations(), []);
});

on('where the editor may only view, rollout actions are disabled with the reason', async (t, cluster) => {
  const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'view' };
  const subjects = [{ kind: 'ServiceAccount', name: EDITOR, namespace: 'shop' }];
  const metadata = { name: 'viewer', namespace: 'billing' };
  await cluster.apply({ apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'RoleBinding', metadata, roleRef, subjects });
  const tab = await cluster.editor('shop');
  await tab.go('/applications/billing/api');
  for (const name of ['Roll back', 'Pause rollout', 'Restart', 'Scale']) {
    const action = button(tab.page, name);
    await until(
      () => action.getAttribute('aria-description'),
      (reason) => /permission to patch deployments.* billing/.test(reason ?? ''),
    );
    t.is(await action.getAttribute('aria-disabled'), 'true');
  }
});

on('a StatefulSet rolls back from its list of revisions', async (t, cluster) => {
  const db = (version: string) => aWorkload('shop', 'db', { kind: 'StatefulSet', replicas: 1, version });
  await rollOut(cluster, db('16'));
  await rollOut(cluster, db('17'));
  const tab = await cluster.editor('shop');
  await tab.go('/applications/shop/db?tab=rollouts');
  await press(tab, button(tab.page, 'Roll back to revision 1'));
  await press(tab, button(tab.page.getByRole('dialog'), 'Roll back'));
  await tab.page.getByRole('row', { name: /^3 Current db:16/ }).waitFor();
  const image = async () => (await cluster.get('/api/v1/namespaces/shop/pods/db-0')).spec?.containers[0].image;
  t.is(await until(image, (found) => found && !found.endsWith(':17')), 'example.test/db:16');
});

on('markup and escape sequences in names, annotations, logs and events stay text', async (t, cluster) => {
  const simulated = { log: `${HOSTILE_TEXT}\n${JSON.stringify({ [HOSTILE_TEXT]: HOSTILE_TEXT, level: '<b>' })}` };
  await rollOut(cluster, aWorkload('shop', 'odd', { replicas: 1, changeCause: HOSTILE_TEXT, simulated }));
  const involvedObject = { apiVersion: 'apps/v1', kind: 'Deployment', namespace: 'shop', name: 'odd' };
  const event = {
    involvedObject,
    type: 'Warning',
    reason: 'Odd',
    message: HOSTILE_TEXT,
    lastTimestamp: '2100-01-01T00:00:00Z',
  };
  // Label values and most names cannot contain markup, but images and the names of owners can.
  const owned = aWorkload('shop', 'owned', { container: { image: 'missing<img src=x onerror=alert(4)>' } });
  const ownerReferences = [
    { apiVersion: 'example.test/v1', kind: 'Operator', name: HOSTILE_TEXT, uid: '1', controller: true },
  ];
  await cluster.apply(
    { apiVersion: 'v1', kind: 'Event', metadata: { name: 'odd', namespace: 'shop' }, ...event },
    { ...owned, metadata: { ...owned.metadata, ownerReferences } },
  );
  const tab = await cluster.admin();
  const main = tab.page.getByRole('main');
  const assertText = async (shown: string) => {
    await main.getByText(shown).first().waitFor();
    t.notRegex(await main.innerText(), /[^\P{Cc}\t\n]|\u202e/u);
    t.is(await main.locator('img, script, b, a[href^=javascript]').count(), 0);
  };
  await tab.go('/');
  await assertText('alert(4)');
  await assertText('<script>alert(2)</script>');
  await tab.go('/applications');
  await tab.pressOn(main.getByRole('link', { name: '<script>alert(2)</script>' }));
  await main.getByRole('heading', { name: 'owned Deployment' }).waitFor();
  await assertText('<script>alert(2)</script>');
  for (const name of ['rollouts', 'events', 'logs']) {
    await tab.go(`/applications/shop/odd?tab=${name}`);
    await main.getByRole('tab', { name, selected: true }).waitFor();
    await assertText('<script>alert(2)</script>');
  }
  const visible = '<img src=x onerror=alert(1)><script>alert(2)</script> red link ‹U+202E›gnp.exe';
  t.true((await main.locator('.log-text').allInnerTexts()).includes(visible));
  t.is(await main.locator('.ansi-red').innerText(), 'red');
  t.deepEqual(await tab.accessibilityViolations(), []);
  const [download] = await Promise.all([tab.page.waitForEvent('download'), press(tab, button(main, 'Download log'))]);
  t.true(readFileSync(await download.path(), 'utf8').includes(` odd] ${visible}\n`));
});

on('lines that were purged are shown as a gap', async (t, cluster) => {
  await cluster.api('DELETE', '/troupe/v1/logs?namespace=shop&owner=StatefulSet/db');
  const tab = await cluster.editor('shop');
  await tab.go('/applications/shop/db?tab=logs');
  t.regex(await tab.page.getByRole('log').innerText(), /2 lines missing from .*: purged by an administrator/);
});

on('a problem of the control plane links to no object', async (t, cluster) => {
  const tab = await cluster.admin();
  const { page } = tab;
  const owner = { kind: 'ControlPlane', name: 'the API' };
  const texts = { cause: 'It stalled.', advice: 'Report it.', command: 'troupe support-bundle' };
  const problem = {
    ...texts,
    owner,
    objects: [owner],
    count: 1,
    reason: 'SetAside',
    severity: 'critical',
    since: '2020-01-01T00:00:00Z',
  };
  await page.route(/\/troupe\/v1\/problems/, (route) =>
    route.fulfill({ json: { problems: [problem], omitted: 0, forbidden: [], time: problem.since } }),
  );
  await tab.go('/');
  const article = page.getByRole('article', { name: 'the API Set aside' });
  await article.waitFor();
  t.deepEqual([await article.getByRole('link').count(), await button(article, 'Details').count()], [0, 0]);
});
