/** The buttons and the advice that the dashboard offers do what they say, for the object that they are offered for. */
import { type DashboardCluster, pathOf } from '../../harness/cluster/dashboard-cluster.js';
import { rollOut } from '../../harness/cluster/example-cluster.js';
import { onDashboard } from '../../harness/cluster/on-dashboard.js';
import { deadlineFor, until } from '../../harness/deadlines.js';
import { aNamespace, aService, aWorkload } from '../../harness/fixtures/example-applications.js';
import { button, details } from './page-parts.js';

const TOO_LARGE = { containers: [{ name: 'a', image: 'example.test/a:1', resources: { requests: { cpu: '300' } } }] };

const on = await onDashboard({}, async (cluster) => {
  await cluster.apply(aNamespace('shop'));
  await rollOut(cluster, aWorkload('shop', 'web', { changeCause: 'First release' }), aWorkload('shop', 'web-2'));
  const template = { spec: { ...TOO_LARGE, restartPolicy: 'Never' } };
  await cluster.apply(
    { apiVersion: 'batch/v1', kind: 'Job', metadata: { namespace: 'shop', name: 'report' }, spec: { template } },
    { apiVersion: 'v1', kind: 'Pod', metadata: { namespace: 'shop', name: 'bare' }, spec: TOO_LARGE },
    aWorkload('shop', 'large', { replicas: 1, pod: TOO_LARGE }),
  );
});

const web = pathOf(aWorkload('shop', 'web'));
const annotateWeb = (cluster: DashboardCluster, annotations: object) =>
  cluster.api('PATCH', web, JSON.stringify({ metadata: { annotations } }), { type: 'application/merge-patch+json' });

on("an application's Events are not those of another whose name begins with its own", async (t, cluster) => {
  const tab = await cluster.admin();
  await tab.go('/applications/shop/web?tab=events');
  const main = tab.page.getByRole('main');
  for (const subject of [/^deployment\/web$/, /^replicaset\/web-/, /^pod\/web-/])
    await main.getByText(subject).first().waitFor();
  t.notRegex(await main.innerText(), /\/web-2\b/);
});

on(
  "a rollback restores the template and its change cause, and keeps the workload's annotations",
  async (t, cluster) => {
    await rollOut(cluster, aWorkload('shop', 'web', { version: '2.0.0', changeCause: 'Second release' }));
    await annotateWeb(cluster, { team: 'payments' });
    await until(
      () => cluster.get(web),
      ({ metadata, status }) => status.observedGeneration === metadata.generation,
    );
    const tab = await cluster.admin();
    await tab.go('/applications/shop/web');
    await button(tab.page, 'Roll back').click();
    const dialog = tab.page.getByRole('dialog', { name: 'Roll back web?' });
    await button(dialog, 'Roll back').click();
    await dialog.waitFor({ state: 'detached' });
    const { metadata, spec } = await cluster.get(web);
    t.is(spec.template.spec.containers[0].image, 'example.test/web:1.0.0');
    t.like(metadata.annotations, { team: 'payments', 'kubernetes.io/change-cause': 'First release' });
  },
);

on(
  "before a Helm release's workload is rolled back or scaled, the dialog points to the release",
  async (t, cluster) => {
    await annotateWeb(cluster, { 'meta.helm.sh/release-name': 'front', 'meta.helm.sh/release-namespace': 'shop' });
    const tab = await cluster.admin();
    const dialog = tab.page.getByRole('dialog');
    await tab.go('/resources/deployments.apps?details=deployments.apps/shop/web');
    await button(details(tab), 'Scale').click();
    await dialog.getByText('--force-conflicts').waitFor();
    await button(dialog, 'Cancel').click();
    await tab.go('/applications/shop/web');
    await button(tab.page, 'Roll back').click();
    await dialog.getByText('--force-conflicts').waitFor();
    t.deepEqual(await tab.accessibilityViolations(), []);
    await dialog.getByRole('link', { name: 'Roll back the release instead' }).click();
    await tab.page.waitForURL(/\/releases\/shop\/front\?tab=history/);
    await dialog.waitFor({ state: 'detached' });
  },
);

on("a second click on a row's Trace button traces again", async (t, cluster) => {
  const service = aService('shop', 'web');
  await cluster.apply({ ...service, spec: { ...(service['spec'] as object), selector: { app: 'wbe' } } });
  const tab = await cluster.admin();
  await tab.go('/network');
  const card = tab.page.getByRole('region', { name: 'Trace a connection' });
  await button(tab.page, 'Trace shop/web').click();
  await card.getByText('app=wbe').first().waitFor();
  await cluster.apply(service);
  await tab.page.getByText('2 of 2 ready').waitFor();
  await button(tab.page, 'Trace shop/web').click();
  await card.getByText('app=wbe').first().waitFor({ state: 'detached' });
  await card.getByText(/^Traced \d+s ago/).waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
});

on('a Service whose named target port no pod has is shown without endpoints', async (t, cluster) => {
  const spec = { selector: { app: 'web' }, ports: [{ port: 80, targetPort: 'htpp' }] };
  await cluster.apply({ ...aService('shop', 'misspelt'), spec });
  await until(
    () => cluster.get('/apis/discovery.k8s.io/v1/endpointslices?labelSelector=kubernetes.io/service-name=misspelt'),
    ({ items }) => JSON.stringify(items).includes('"ready":true'),
  );
  const tab = await cluster.admin();
  await tab.go('/network');
  const row = tab.page.getByRole('row', { name: /^misspelt/ });
  await row.getByText(/No endpoints|ready/).waitFor();
  t.regex(await row.innerText(), /No endpoints/);
});

on('the trace of a Service explains its Pending pods, although no pod could be the client', async (t, cluster) => {
  await cluster.apply(aNamespace('lonely'));
  await cluster.apply(aWorkload('lonely', 'big', { pod: TOO_LARGE }), aService('lonely', 'big'));
  await until(
    () => cluster.get('/api/v1/namespaces/lonely/pods'),
    ({ items }) => items.length === 2,
  );
  const tab = await cluster.admin();
  await tab.go('/network?to=big.lonely');
  const steps = await tab.page.getByRole('list', { name: 'Steps of the trace' }).innerText();
  t.regex(steps, /none of the 2 selected pods is ready \(big-\S+: Pending/);
});

on('a problem offers Edit only where the API accepts the change, and otherwise says what to do', async (t, cluster) => {
  const tab = await cluster.admin();
  await tab.go('/');
  const problemOf = (name: string) => tab.page.getByRole('article', { name: new RegExp(`^shop/${name} `) });
  await button(problemOf('large'), 'Edit').waitFor({ timeout: deadlineFor(60_000) });
  for (const [name, object] of Object.entries({ report: 'Job', bare: 'pod' })) {
    await problemOf(name).getByText(`delete the ${object} and create it again`).waitFor();
    t.is(await problemOf(name).getByRole('button', { name: 'Edit' }).count(), 0);
  }
  t.deepEqual(await tab.accessibilityViolations(), []);
});

on("an auction names what a pod lacks in the request's own unit, and mentions no claims", async (t, cluster) => {
  const tab = await cluster.admin();
  await tab.go('/map?pod=shop/bare');
  await tab.page.getByText(/Needed: \d+(\.\d+)? more cpu/).waitFor();
  t.notRegex(await tab.page.locator('body').innerText(), /claims to deallocate/);
  t.deepEqual(await tab.accessibilityViolations(), []);
});
