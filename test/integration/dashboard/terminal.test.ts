/** The terminal, the network traces and faults in pods, on real containers. */
import path from 'node:path';
import type { DashboardCluster } from '../../harness/cluster/dashboard-cluster.js';
import type { DashboardTab } from '../../harness/cluster/dashboard-tab.js';
import { deadlineFor, until } from '../../harness/deadlines.js';
import { findServer } from '../../harness/programs/debian-binary.js';
import { aNamespace, anIngress, aService, aWorkload } from '../../harness/fixtures/example-applications.js';
import { rollOut } from '../../harness/cluster/example-cluster.js';
import { startExperiment } from '../../harness/cluster/start-experiment.js';
import { findDocker, TEST_IMAGE } from '../../harness/cluster/images.js';
import { freePort } from '../../harness/cluster/nats-server.js';
import { onDashboard } from '../../harness/cluster/on-dashboard.js';
import { button, details } from './page-parts.js';

const httpPort = await freePort();
const flags = ['--edge-ports', `${httpPort},${await freePort()}`];
const env = { PATH: `${process.env['PATH']}:${path.dirname(findServer('haproxy').binary ?? '/usr/sbin/haproxy')}` };
const containers = [
  {
    name: 'main',
    image: TEST_IMAGE,
    command: ['httpd', '-f', '-p', '8080'],
    ports: [{ name: 'http', containerPort: 8080 }],
    readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 },
  },
  { name: 'bare', image: TEST_IMAGE, command: ['sh', '-c', 'rm /bin/sh; exec sleep 100000'] },
];

const on = await onDashboard({ runtime: 'docker', flags, as: { env } }, async (cluster) => {
  const metadata = { name: 'web', namespace: 'shop', labels: { app: 'web' } };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata, spec: { terminationGracePeriodSeconds: 0, containers } };
  await cluster.apply(aNamespace('shop'), aService('shop', 'web'), anIngress('shop', 'front', { '/': 'web' }));
  await until(
    () => cluster.api('GET', '/api/v1/namespaces/shop/serviceaccounts/default'),
    ({ status }) => status === 200,
  );
  await cluster.apply(pod);
  await until(
    () => cluster.get('/api/v1/namespaces/shop/pods/web'),
    ({ status }) => status.containerStatuses?.every(({ ready }: { ready: boolean }) => ready),
  );
});

async function openTerminal(tab: DashboardTab) {
  const { page } = tab;
  await tab.go('/map?details=pods/shop/web');
  await tab.pressOn(page.getByRole('button', { name: 'Terminal', exact: true }));
  const dock = page.getByRole('region', { name: 'Logs and terminals' });
  await dock.getByText('Connected').waitFor();
  const run = async (command: string, output: RegExp): Promise<string> => {
    await page.keyboard.insertText(command);
    await page.keyboard.press('Enter');
    return output.exec(await dock.getByText(output).last().innerText())![0];
  };
  return { dock, run };
}

const users = {
  'an administrator': (cluster: DashboardCluster) => cluster.admin(),
  'an editor': (cluster: DashboardCluster) => cluster.editor('shop'),
};

for (const [user, tabOf] of Object.entries(users))
  on(`${user} runs commands in a terminal, leaves it by keyboard and sees the exit code`, async (t, cluster) => {
    const tab = await tabOf(cluster);
    const { dock, run } = await openTerminal(tab);
    t.is(await run('echo $(hostname) $((6 * 7)) $TERM ü', /web \d+ \S+ \S/), 'web 42 xterm-256color ü');
    await tab.page.keyboard.press('Shift+Tab');
    t.is(await tab.evaluate('document.activeElement.ariaLabel'), 'Copy kubectl command');
    await tab.page.keyboard.press('Tab');
    await run('exit 3', /Exited with code 3/);
    await tab.page.keyboard.press('Shift+Tab');
    await tab.pressOn(dock.getByRole('button', { name: 'New shell' }));
    await dock.getByText('Connected').waitFor();
    await dock.getByRole('button', { name: 'Close tab' }).click();
  });

on('a terminal follows its size, treats output as text, and explains a missing shell', async (t, cluster) => {
  const tab = await cluster.admin();
  const { page } = tab;
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await tab.evaluate("navigator.clipboard.writeText('mine')");
  // The first connection fails before it is open, as after a network change.
  await tab.evaluate(`{ const Real = WebSocket; let count = 0;
    WebSocket = class extends Real { constructor(url) { super(url); if (/terminal/.test(url) && count++ === 0) this.close() } }; 0 }`);
  const { dock, run } = await openTerminal(tab);
  const columnsOf = async (mark: string, command = '') =>
    Number((await run(`${command}echo ${mark} $(stty size)`, new RegExp(`${mark} \\d+ \\d+`))).split(' ')[2]);
  const wide = await columnsOf('first');
  t.true(wide > 100, `${wide} columns`);
  await page.setViewportSize({ width: 900, height: 820 });
  t.true((await columnsOf('second', `while stty size | grep -qw ${wide}; do sleep 0.1; done; `)) < wide);

  const title = await page.title();
  const escapes = String.raw`\033]52;c;dGhlaXJz\007\033]0;stolen\007\033]8;;http://127.0.0.1:9\007link\033]8;;\007`;
  await run(`clear; printf '${escapes}<img src=x onerror=alert(%s)>\\n' 1`, /<img src=x onerror=alert\(1\)>/);
  t.deepEqual([await tab.evaluate('navigator.clipboard.readText()'), await page.title()], ['mine', title]);
  t.deepEqual(await tab.accessibilityViolations(), []);

  await dock.getByRole('combobox', { name: 'Container' }).selectOption('bare');
  await dock.getByText('kubectl debug -it web -n shop --image=busybox --target=bare').waitFor();
  await dock.getByRole('button', { name: 'Close tab' }).click();
});

on(
  "a trace checks the node's rules and routes for an administrator, and the rest for an editor",
  async (t, cluster) => {
    await until(
      () => cluster.get('/api/v1/nodes'),
      ({ items }) => JSON.stringify(items).includes('EdgeServes'),
    );
    const [admin, editor] = [await cluster.admin(), await cluster.editor('shop')];
    const stepsOf = async (tab: DashboardTab, query: string, outcome: string): Promise<string> => {
      await tab.go(`/network?${query}`);
      await tab.page.getByText(outcome).waitFor();
      return tab.page.getByRole('list', { name: 'Steps of the trace' }).innerText();
    };
    t.regex(
      await stepsOf(admin, 'to=web.shop', 'The connection succeeds.'),
      /routes \S+:80 to web .*every pod responds/s,
    );
    const url = `trace=url&url=http://front.example.test:${httpPort}/`;
    t.regex(await stepsOf(admin, url, 'A pod serves the request.'), /matches \/ in Ingress\/shop\/front/);
    t.regex(
      await stepsOf(editor, 'to=web.shop', 'The connection may succeed.'),
      /endpoints: web .*requires get on nodes\/network/s,
    );
  },
);

on(
  'an isolated pod shows its fault everywhere until it ends, which is no new problem for the experiment',
  async (t, cluster) => {
    const container = { image: TEST_IMAGE, command: ['sleep', '100000'], resources: {} };
    await rollOut(cluster, aWorkload('shop', 'cart', { container }));
    const tab = await cluster.editor('shop');
    const { page } = tab;
    await tab.go('/applications');
    const { child, exited } = await startExperiment(t, cluster, {
      namespace: 'shop',
      calm: '10m',
      steadyState: [{ noNewProblems: true, timeout: '1m' }],
      steps: [{ do: 'isolate pod app=cart --for 10m' }],
    });
    const application = page.getByRole('row', { name: /^cart/ });
    await application.filter({ hasText: /Fault injected.*2\/2, 1 with a fault/ }).waitFor();
    await application.getByRole('link').click();
    await page.getByText('A chaos fault is active: the pod is isolated until').waitFor();
    t.deepEqual(await tab.accessibilityViolations(), []);
    await page.locator('.pod-row', { hasText: 'Isolated' }).getByRole('link').click();
    const details = page.getByRole('complementary', { name: 'Details' });
    await details.getByText(/The pod is isolated\. \w+ left/).waitFor();
    t.deepEqual(await tab.accessibilityViolations(), []);

    child.kill('SIGINT');
    t.deepEqual(await exited, [130, null]);
    await details.getByText('Fault injected').waitFor({ state: 'detached' });
    await tab.go('/applications');
    await application.filter({ hasText: /Ready2\/2Deployment/ }).waitFor();
    await tab.go('/experiments');
    await page
      .getByRole('row', { name: /Interrupted/ })
      .getByRole('link')
      .click();
    await page.getByText(/Injected into pod shop\/cart-\S+ for /).waitFor();
    t.deepEqual(await tab.accessibilityViolations(), []);
  },
);

on('a terminal says that a container is not running, and opens its log', async (t, cluster) => {
  const crashing = [{ name: 'api', image: TEST_IMAGE, command: ['sh', '-c', 'echo no password; exit 1'] }];
  const spec = { terminationGracePeriodSeconds: 0, containers: crashing };
  await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'api', namespace: 'shop' }, spec });
  await until(
    () => cluster.get('/api/v1/namespaces/shop/pods/api'),
    ({ status }) => status.containerStatuses?.[0].state.waiting?.reason === 'CrashLoopBackOff',
  );
  const tab = await cluster.admin();
  await tab.go('/map?details=pods/shop/api');
  await button(details(tab), 'Terminal').click();
  const dock = tab.page.getByRole('region', { name: 'Logs and terminals' });
  await dock.getByText('The container is not running').waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
  await button(dock, 'Open log').click();
  await dock.getByRole('log').getByText('no password').first().waitFor();
});

on('when a drain says that the node is drained, none of its containers runs', async (t, cluster) => {
  const [{ metadata: node }] = (await cluster.get('/api/v1/nodes')).items;
  const { items: pods } = await cluster.get('/api/v1/namespaces/shop/pods');
  const uids: string[] = pods.map(({ metadata }: { metadata: { uid: string } }) => metadata.uid);
  const { docker } = await findDocker();
  const countRunning = async () =>
    (await docker!.listContainers()).filter(({ Labels }) => Object.values(Labels).some((one) => uids.includes(one)))
      .length;
  t.true((await countRunning()) > 0);
  const tab = await cluster.admin();
  await tab.go(`/map?details=nodes/${node.name}`);
  await button(details(tab), 'Drain').click();
  const dialog = tab.page.getByRole('dialog');
  await dialog.getByRole('checkbox', { name: /no controller will recreate.*shop\/web/ }).check();
  await button(dialog, 'Drain').click();
  await dialog.getByText('The node is drained').waitFor({ timeout: deadlineFor(60_000) });
  t.is(await countRunning(), 0);
});
