/** The Actors screen, on the default cluster. */
import { aNamespace, aWorkload } from '../../harness/fixtures/example-applications.js';
import { rollOut } from '../../harness/cluster/example-cluster.js';
import { onDashboard } from '../../harness/cluster/on-dashboard.js';

/** Names of RBAC objects may contain nearly anything. */
const HOSTILE_NAME = '<img src=x onerror=alert(1)>\u202egnp';

const on = await onDashboard({}, async (cluster) => {
  await cluster.apply(aNamespace('shop'));
  await rollOut(cluster, aWorkload('shop', 'web', { replicas: 3 }));
  const role = JSON.stringify({ metadata: { name: HOSTILE_NAME } });
  await cluster.api('POST', '/apis/rbac.authorization.k8s.io/v1/clusterroles', role);
});

on('an administrator kills an actor by keyboard, and sees it recover while the pods stay ready', async (t, cluster) => {
  const tab = await cluster.admin();
  const { page } = tab;
  await tab.go('/actors');
  const recovery = page.getByRole('region', { name: 'Recovery' });
  await recovery.getByText('No failures yet').waitFor();
  await page.getByRole('region', { name: 'Host local' }).getByText('Running').waitFor();
  await page.getByRole('searchbox', { name: 'Search actors' }).waitFor();
  await page.keyboard.press('/');
  await page.keyboard.type('auction');
  await page
    .getByRole('row', { name: /job-controller/ })
    .first()
    .waitFor({ state: 'detached' });
  await tab.pressOn(page.getByRole('button', { name: 'Kill auctioneer/main', disabled: false }));
  await recovery.getByText('Started again').waitFor();
  t.regex(await recovery.innerText(), /auctioneer\/main[^]*Killed\s+Started again\s+\+\d/);
  await recovery.getByText('3/3').waitFor();
  t.like(await cluster.get('/troupe/v1/actors?address=auctioneer/main'), { restarts: 1, isLiving: true });

  await page.getByRole('searchbox', { name: 'Search actors' }).fill('onerror');
  await tab.pressOn(page.getByRole('button', { name: /^Kill clusterroles/, disabled: false }));
  await recovery.getByText('<img src=x onerror=alert(1)>‹U+202E›gnp').waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
});

on(
  'a user with edit in one namespace cannot kill an actor, and sees which permission is missing',
  async (t, cluster) => {
    const tab = await cluster.editor('shop');
    await tab.go('/actors');
    await tab.page.getByText('watch hosts.troupe.dev').waitFor();
    await tab.page.getByText('watch actors.troupe.dev').waitFor();
    const kill = tab.page.getByRole('button', { name: 'Kill a random actor', disabled: true });
    await tab.pressOn(kill);
    await tab.page.getByText('You need permission to create faults.troupe.dev in the cluster.').waitFor();
    t.deepEqual(await tab.accessibilityViolations(), []);
  },
);
