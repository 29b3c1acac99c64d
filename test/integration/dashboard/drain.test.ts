/** What a drain does and says while the cluster changes under it. terminal.test.ts drains real containers. */
import type { DashboardCluster } from '../../harness/cluster/dashboard-cluster.js';
import { rollOut } from '../../harness/cluster/example-cluster.js';
import { onDashboard } from '../../harness/cluster/on-dashboard.js';
import { until } from '../../harness/deadlines.js';
import { aNamespace, aWorkload } from '../../harness/fixtures/example-applications.js';
import { button, details } from './page-parts.js';

const NODE = '/api/v1/nodes/node-1';
const PODS = '/api/v1/namespaces/shop/pods';

const aBudget = (minAvailable: number) => ({
  apiVersion: 'policy/v1',
  kind: 'PodDisruptionBudget',
  metadata: { namespace: 'shop', name: 'web' },
  spec: { minAvailable, selector: { matchLabels: { app: 'web' } } },
});

const aBarePod = (name: string) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { namespace: 'shop', name },
  spec: { nodeName: 'node-1', terminationGracePeriodSeconds: 0, containers: [{ name, image: 'example.test/a:1' }] },
});

const on = await onDashboard({}, async (cluster) => {
  await cluster.apply(aNamespace('shop'), aBudget(1));
  await rollOut(cluster, aWorkload('shop', 'web'));
});

const uncordon = (cluster: DashboardCluster) =>
  cluster.api('PATCH', NODE, '{"spec":{"unschedulable":null}}', { type: 'application/merge-patch+json' });

async function openDrain(cluster: DashboardCluster) {
  const tab = await cluster.admin();
  await tab.go('/map?details=nodes/node-1');
  await button(details(tab), 'Drain').click();
  return { tab, dialog: tab.page.getByRole('dialog', { name: /^Drain node-1/ }) };
}

on('a drain that the user stops says how many pods it has evicted', async (t, cluster) => {
  const { tab, dialog } = await openDrain(cluster);
  await button(dialog, 'Drain').click();
  await dialog.getByText('Blocked').waitFor();
  await button(dialog, 'Stop draining').click();
  await tab.page.getByText('Evicted 1 of 2 pods. The node stays cordoned.').waitFor();
  t.true((await cluster.get(NODE)).spec.unschedulable);
});

on('a drain stops when someone else uncordons the node', async (t, cluster) => {
  const { tab, dialog } = await openDrain(cluster);
  await button(dialog, 'Drain').click();
  await dialog.getByText('Blocked').waitFor();
  await uncordon(cluster);
  await dialog.getByText('The node is no longer cordoned').waitFor();
  t.notRegex(await dialog.innerText(), /The node is drained/);
  t.deepEqual(await tab.accessibilityViolations(), []);
  await button(dialog, 'Done').click();
});

on('consent to delete pods without a controller covers only those that were named', async (t, cluster) => {
  await cluster.apply(aBudget(0), aBarePod('first'));
  const { tab, dialog } = await openDrain(cluster);
  await dialog.getByRole('checkbox', { name: /shop\/first/ }).check();
  await cluster.apply(aBarePod('second'));
  const consent = dialog.getByRole('checkbox', { name: /shop\/second/ });
  t.false(await consent.isChecked());
  await consent.check();
  const createBeforeCordon = async (route: { fallback(): Promise<void> }) => {
    await cluster.apply(aBarePod('third'));
    await route.fallback();
  };
  await tab.page.route(/\/nodes\/node-1\?fieldManager/, createBeforeCordon, { times: 1 });
  await button(dialog, 'Drain').click();
  await dialog.getByText('it got the pod shop/third').waitFor();
  t.is((await cluster.get(`${PODS}/third`)).metadata.deletionTimestamp, undefined);
  await button(dialog, 'Done').click();
});

on('a node is called drained only for as long as that is true', async (t, cluster) => {
  const { tab, dialog } = await openDrain(cluster);
  await dialog.getByRole('checkbox', { name: /shop\/third/ }).check();
  await button(dialog, 'Drain').click();
  await dialog.getByText('The node is drained').waitFor();
  t.deepEqual((await cluster.get(`${PODS}?fieldSelector=spec.nodeName=node-1`)).items, []);
  await cluster.apply(aBarePod('late'));
  await dialog.getByText('The node still has 1 pod').waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
  await uncordon(cluster);
  await until(
    () => dialog.innerText(),
    (text) => text.includes('The node is not drained'),
  );
});
