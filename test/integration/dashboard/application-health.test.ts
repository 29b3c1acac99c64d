/** An application is not shown as healthy while its route, one of its services or its rollout does not work. */
import { stackLabels } from '../../../schemas/stacks/stack-labels.js';
import { rollOut } from '../../harness/cluster/example-cluster.js';
import { onDashboard } from '../../harness/cluster/on-dashboard.js';
import { deadlineFor } from '../../harness/deadlines.js';
import { aNamespace, anIngress, aService, aWorkload } from '../../harness/fixtures/example-applications.js';

function aStackService(name: string, replicas: number) {
  const workload = aWorkload('shop', name, { replicas, container: { resources: {} } });
  const labels = { [stackLabels.stack]: 'notes', [stackLabels.service]: name };
  return { ...workload, metadata: { ...workload.metadata, labels } };
}

const on = await onDashboard({}, async (cluster) => {
  const wrongPort = JSON.stringify(anIngress('shop', 'front', { '/': 'web' })).replace('"number":80', '"number":81');
  await cluster.apply(aNamespace('shop'), aService('shop', 'web'), JSON.parse(wrongPort), aStackService('app', 0));
  await rollOut(
    cluster,
    aWorkload('shop', 'web'),
    aWorkload('shop', 'api', { replicas: 1 }),
    aStackService('cache', 1),
  );
});

on('a stack with a service that is scaled to zero is partly stopped', async (t, cluster) => {
  const tab = await cluster.admin();
  await tab.go('/applications/shop/notes');
  await tab.page.getByText('Partly stopped').waitFor();
  await tab.page.getByText('Scaled to zero').first().waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
});

on('a stuck rollout shows that no updated pod is ready', async (t, cluster) => {
  await cluster.apply(aWorkload('shop', 'api', { replicas: 1, container: { image: 'missing:2' } }));
  const tab = await cluster.admin();
  await tab.go('/applications');
  await tab.page.getByText('1/1, 1 old').waitFor();
  await tab.go('/applications/shop/api?tab=rollouts');
  const textOf = (name: string) => tab.page.getByRole('meter', { name, exact: true }).getAttribute('aria-valuetext');
  t.deepEqual([await textOf('Updated and ready pods'), await textOf('Ready pods')], ['0/1', '1/1']);
  t.deepEqual(await tab.accessibilityViolations(), []);
});

on("the problem of an Ingress is its application's, and marks the step at which requests fail", async (t, cluster) => {
  const tab = await cluster.admin();
  await tab.go('/applications/shop/web');
  const tree = tab.page.getByRole('list', { name: 'From Ingress to the pods of web' });
  await tree.getByText('Backend missing').waitFor({ timeout: deadlineFor(40_000) });
  await tab.page.getByText('has no TCP port 81').waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
  await tab.go('/applications');
  await tab.page.getByRole('row', { name: /^web .*Backend missing/ }).waitFor();
  t.notRegex(await tab.page.getByRole('row', { name: /^notes / }).innerText(), /Backend missing/);
});
