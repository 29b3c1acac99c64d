/** The log viewer's runs, its search and the reader's place. */
import { pathOf } from '../../harness/cluster/dashboard-cluster.js';
import { rollOut } from '../../harness/cluster/example-cluster.js';
import { onDashboard } from '../../harness/cluster/on-dashboard.js';
import { until } from '../../harness/deadlines.js';
import { aNamespace, aWorkload } from '../../harness/fixtures/example-applications.js';
import { button } from './page-parts.js';

const LINES = Array.from({ length: 1_500 }, (_, index) => `line ${index + 1}.`);
const crashing = aWorkload('shop', 'api', {
  replicas: 1,
  simulated: { log: 'panic', 'exit-after': '1ms', 'exit-code': '1' },
});

const on = await onDashboard({}, async (cluster) => {
  await cluster.apply(aNamespace('shop'), crashing);
  await rollOut(cluster, aWorkload('shop', 'web', { replicas: 1, simulated: { log: LINES.join('\n') } }));
});

on('older lines appear above the line that the reader was at', async (t, cluster) => {
  const tab = await cluster.admin();
  await tab.go('/applications/shop/web?tab=logs');
  const log = tab.page.getByRole('log');
  await log.getByText('line 1500.').waitFor();
  await log.press('Home');
  await button(log, 'Load older lines').click();
  await log.getByText('line 500.').waitFor();
  const [box, line] = await Promise.all([log.boundingBox(), log.getByText('line 501.').boundingBox()]);
  t.true(line!.y > box!.y && line!.y < box!.y + box!.height, 'the former first line is in view');
  t.deepEqual(await tab.accessibilityViolations(), []);
  await button(tab.page, 'Follow').click();
  await log.getByText('line 1500.').waitFor();
});

on('a search survives a reload, and an empty result says what is searched', async (t, cluster) => {
  const tab = await cluster.admin();
  const { page } = tab;
  const search = page.getByRole('searchbox', { name: 'Search logs' });
  const shown = () => page.getByRole('log').locator('.log-text').allInnerTexts();
  await search.fill('line 77.');
  await page.waitForURL(/search=line\+77/);
  await page.reload();
  t.deepEqual(await until(shown, (lines) => lines.length > 0), ['line 77.']);
  await search.fill('path=/a/b');
  await page.getByText('The search reads each line as the container wrote it').waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
  await button(page, 'Clear filters').click();
  await page.waitForURL((url) => !url.searchParams.has('search'));
});

on('while a container waits to restart, its latest crash is the previous run, as for kubectl', async (t, cluster) => {
  const findPod = async () => (await cluster.get('/api/v1/namespaces/shop/pods?labelSelector=app%3Dapi')).items[0];
  const tab = await cluster.admin();
  const pod: any = await until(findPod, Boolean);
  await tab.go(`/applications/shop/api?tab=logs&pod=${pod.metadata.name}`);
  const observe = async () => ({
    status: (await findPod()).status.containerStatuses?.[0],
    choices: await tab.page.getByRole('combobox', { name: 'Run' }).getByRole('option').allInnerTexts(),
  });
  const { choices } = await until(
    observe,
    ({ status, choices: all }) => status?.state.waiting && all[1] === `Previous run (restart ${status.restartCount})`,
  );
  t.notRegex(choices.join(), /Current run/);
  await cluster.api('DELETE', pathOf(crashing));
});
