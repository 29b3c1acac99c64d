/** The Actors and Experiments screens, on the default cluster. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { ExecutionContext } from 'ava';
import type { SupervisorReport } from '../../../schemas/messages/supervisor.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { DashboardCluster } from '../../harness/cluster/dashboard-cluster.js';
import { startExperiment } from '../../harness/cluster/start-experiment.js';
import { deadlineFor, until } from '../../harness/deadlines.js';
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
  await recovery.getByText('No actor has failed').waitFor();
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

  await page.getByRole('searchbox', { name: 'Search actors' }).fill('node-agent');
  const agent = page.getByRole('row', { name: /^node-agent\// }).first();
  await agent.getByRole('button', { disabled: false }).click();
  await recovery.locator('.actors-episode', { hasText: /^node-agent\/.*Killed.*Started again/ }).waitFor();
  await agent.getByText('Running').waitFor();
  await agent.getByRole('cell').nth(-2).getByText('1', { exact: true }).waitFor();

  await page.getByRole('searchbox', { name: 'Search actors' }).fill('onerror');
  await tab.pressOn(page.getByRole('button', { name: /^Kill clusterroles/, disabled: false }));
  await recovery.getByText('<img src=x onerror=alert(1)>‹U+202E›gnp').waitFor();
  await recovery.getByText('it is idle until its next message').waitFor();
  await page
    .getByRole('row', { name: /^clusterroles/ })
    .getByText('Idle')
    .waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
});

on("an idle cluster has no waiting messages, although controllers' timers run", async (t, cluster) => {
  const { page } = await cluster.admin();
  const figures = () => page.getByRole('main').innerText();
  t.truthy(await until(figures, (text) => /Waiting messages\s+0\s/.test(text)));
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

on(
  'the nodes and sites that are powered off or cut off are shown, and unknown without the supervisor',
  async (t, cluster) => {
    const tab = await cluster.admin();
    const { page } = tab;
    const { name } = (await cluster.get('/api/v1/nodes')).items[0].metadata;
    let supervisor: SupervisorReport | undefined = {
      parts: [{ kind: 'node', name, state: 'running', restarts: 0, site: 'harbor' }],
      faults: [
        { action: 'cut-off', kind: 'site', name: 'harbor', forMs: 60_000, leftMs: 42_000 },
        { action: 'power-off', kind: 'node', name: 'other', forMs: 60_000, leftMs: 9_000 },
      ],
    };
    await page.route('**/troupe/v1/faults', (route) => route.fulfill({ json: { processes: [], supervisor } }));
    t.teardown(() => page.unrouteAll());
    await tab.go(`/map?details=nodes/${name}`);
    const details = page.getByRole('complementary', { name: 'Details' });
    await details.getByText('Site harbor is cut off').waitFor();
    t.is(await details.getByText('powered off').count(), 0);
    await tab.go('/actors');
    await page.getByText('Node other is powered off').waitFor();
    t.deepEqual(await tab.accessibilityViolations(), []);
    supervisor = undefined;
    await page.getByText('The supervisor does not respond').waitFor();
    await tab.go('/');
  },
);

/** The experiment's second check gets the status that the test sets. */
async function startShopExperiment(t: ExecutionContext, cluster: DashboardCluster, name: string, tolerate: string) {
  const shop = { status: 200 };
  const server = createServer((_, response) => response.writeHead(shop.status).end()).listen(0, '127.0.0.1');
  t.teardown(() => void server.close());
  await once(server, 'listening');
  const http = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const plan = {
    name,
    namespace: 'shop',
    for: '30m',
    calm: '10m',
    steadyState: [
      { ready: 'deployment/web', tolerate: '30m', timeout: '1m' },
      { name: 'the shop responds', http, tolerate, timeout: '1m' },
    ],
    steps: [
      { after: '1s', do: 'kill pod web-*' },
      { after: '25m', do: 'kill pod web-*' },
    ],
  };
  return { shop, ...(await startExperiment(t, cluster, plan)) };
}

on("an experiment's timeline shows its steps and what its checks saw, while it runs and after", async (t, cluster) => {
  const tab = await cluster.editor('shop');
  const { page } = tab;
  await tab.go('/experiments');
  await page.getByText('No experiments yet').waitFor();
  const { shop, exited } = await startShopExperiment(t, cluster, HOSTILE_NAME, '2s');
  await tab.pressOn(page.getByRole('link', { name: '<img src=x onerror=alert(1)>‹U+202E›gnp' }));
  const [header, history] = [page.locator('.page-header'), page.getByRole('region', { name: 'History' })];
  await header.getByText('Running').waitFor();
  await history.getByText(/Injected into pod shop\/web-.*Recovered after/).waitFor();
  shop.status = 503;
  await header.getByText('Failing').waitFor();
  shop.status = 200;
  await header.getByText('Failed').waitFor();
  t.deepEqual(await exited, [1, null]);
  const context = await page.getByText(/The last step before the failure was kill pod/).innerText();
  const [, stepTime] = /at (\S+ s)\.$/.exec(context)!;
  t.regex(await history.innerText(), new RegExp(`${stepTime}\\s+kill pod`));
  await page.getByText(/The run stopped early, and skipped \d+ steps?: kill pod/).waitFor();
  t.regex(await history.innerText(), /Passed[^]*Failed for .*: the response had status 503[^]*Passed/);
  t.regex(await page.getByRole('region', { name: 'Timeline' }).innerText(), /the shop responds\s+Broken, tolerates 2/);
  t.deepEqual(await tab.accessibilityViolations(), []);
});

on('a run whose command was killed is unknown, and a malformed record breaks no screen', async (t, cluster) => {
  const metadata = { name: 'edited', namespace: 'shop', labels: { 'troupe.dev/experiment-record': 'true' } };
  const data = { 'record.json': '{"result":"passed","steps":7}' };
  await cluster.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data });
  const tab = await cluster.editor('shop');
  const { page } = tab;
  await tab.go('/experiments/shop/edited');
  await page.getByText('This record cannot be read').waitFor();
  await tab.go('/experiments');
  await page.getByRole('row', { name: /edited.*Unreadable/ }).waitFor();
  const { child } = await startShopExperiment(t, cluster, 'the shop survives', '30m');
  const row = page.getByRole('row', { name: /the shop survives/ });
  await row.getByText('Running').waitFor();
  child.kill('SIGKILL');
  await row.getByText('Unknown').waitFor({ timeout: deadlineFor(20_000) });
  t.deepEqual(await tab.accessibilityViolations(), []);
  await row.getByRole('link').click();
  await page.getByText('The command has stopped reporting').waitFor();
  t.is(await page.getByText('Held', { exact: true }).count(), 0);
  t.deepEqual(await tab.accessibilityViolations(), []);
});

on('a new run deletes the oldest records of its namespace, and no other ConfigMap', async (t, cluster) => {
  const labels = { 'troupe.dev/experiment-record': 'true' };
  const names = ['my-copy', ...Array.from({ length: 12 }, (_, index) => `troupe-experiment-bbbbbbbb${index + 10}`)];
  for (const name of names)
    await cluster.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace: 'shop', labels } });
  const listNames = async (): Promise<string[]> => {
    const { items } = await cluster.get('/api/v1/namespaces/shop/configmaps');
    return items.map(({ metadata }: KubeObject) => metadata.name);
  };
  await startShopExperiment(t, cluster, 'one more', '30m');
  await until(listNames, (all) => all.filter((name) => name.startsWith('troupe-experiment-')).length === 10);
  t.true((await listNames()).includes('my-copy'));
});
