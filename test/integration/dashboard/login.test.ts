/** Logging in, in Chromium: with a link on the loopback address, and with OIDC or a token at `--dashboard-url`. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import path from 'node:path';
import test from 'ava';
import { CLOSE_UNAUTHORIZED } from '../../../schemas/dashboard/protocol.js';
import { DashboardClient } from '../../harness/cluster/dashboard-client.js';
import type { DashboardCluster } from '../../harness/cluster/dashboard-cluster.js';
import type { DashboardTab } from '../../harness/cluster/dashboard-tab.js';
import { waitFor } from '../../harness/deadlines.js';
import { OIDC_CLIENT, OidcProvider } from '../../harness/servers/oidc-provider.js';
import { onDashboard } from '../../harness/cluster/on-dashboard.js';
import { tlsFiles } from '../../harness/fixtures/tls-files.js';
import { newDataDirectory } from '../../harness/cluster/troupe-process.js';

const teardowns: (() => void)[] = [];
const provider = await OidcProvider.start({ teardown: (stop) => teardowns.push(stop) });
const [tls, data] = [await tlsFiles(), newDataDirectory()];
const probe = createServer().listen(0, '127.0.0.1');
await once(probe, 'listening');
const teamUrl = `https://127.0.0.1:${(probe.address() as AddressInfo).port}`;
probe.close();

function fileFlag(flag: string, content: string): string[] {
  const file = path.join(data, flag);
  writeFileSync(file, content);
  return [`--${flag}`, file];
}

const on = await onDashboard({
  data,
  trustedPem: tls.certificatePem,
  flags: [
    `--dashboard-url=${teamUrl}`,
    `--dashboard-oidc-client-id=${OIDC_CLIENT.id}`,
    ...fileFlag('dashboard-tls-cert-file', `\uFEFF${tls.certificatePem.replaceAll('\n', '\r\n')}`),
    ...fileFlag('dashboard-tls-key-file', tls.keyPem),
    ...fileFlag('dashboard-oidc-client-secret-file', `\uFEFF${OIDC_CLIENT.secret}\r\n`),
    ...fileFlag('authentication-config', provider.configuration),
  ],
});

test.after.always(() => {
  for (const stop of teardowns) stop();
});

const button = ({ page }: DashboardTab, name: string) => page.getByRole('button', { name, exact: true });
const application = ({ page }: DashboardTab) => page.getByRole('navigation').first().waitFor();
const tokenOf = (tab: DashboardTab) => tab.evaluate<string>("localStorage.getItem('troupe.session')");

async function teamTab(cluster: DashboardCluster, route = '/'): Promise<DashboardTab> {
  const tab = await cluster.newTab({ ignoreHTTPSErrors: true });
  await tab.page.goto(teamUrl + route);
  await button(tab, 'Log in with token').waitFor();
  return tab;
}

on('a link logs in once, and a second browser shows how to get another', async (t, cluster) => {
  const link = await cluster.link();
  const first = await cluster.newTab();
  // A request that fails in the network is repeated.
  // The first login request fails. A route would turn off the cache.
  await first.page.addInitScript(`{ const send = fetch; let logins = 0;
    fetch = (path, init) => path === '/-/login' && logins++ === 0 ? Promise.reject(new TypeError()) : send(path, init) }`);
  await first.logIn(link);
  t.false(first.page.url().includes('code'));
  t.deepEqual(await first.page.context().cookies(), []);
  await first.close();
  const second = await cluster.newTab();
  await second.page.goto(link);
  await second.page.getByRole('alert').getByText('already been used').waitFor();
  await second.page.getByText(/dashboard --data /).waitFor();
  t.deepEqual(await second.accessibilityViolations(), []);
  await second.close();
});

on('an expired session keeps the page mounted, and a new link continues it', async (t, cluster) => {
  const tab = await cluster.admin();
  await tab.evaluate("document.querySelector('main').dataset.kept = 'yes'");
  const client = new DashboardClient(new URL(tab.page.url()).origin);
  client.token = await tokenOf(tab);
  await client.call('DELETE', '/-/session');
  const dialog = tab.page.getByRole('dialog', { name: 'Your session has expired' });
  await dialog.getByText(/dashboard --data /).waitFor();
  t.deepEqual(await tab.accessibilityViolations(), []);
  const reconnected = tab.page.waitForEvent('websocket');
  await tab.page.goto(await cluster.link());
  await Promise.all([reconnected, dialog.waitFor({ state: 'detached' })]);
  t.is(await tab.page.locator('main').getAttribute('data-kept'), 'yes');
  await tab.close();
});

on('OIDC logs in with PKCE, returns to the requested page, and refreshes its token', async (t, cluster) => {
  const tab = await teamTab(cluster, '/events');
  t.deepEqual(await tab.accessibilityViolations(), []);
  await tab.page.clock.install();
  await tab.pressOn(button(tab, 'Log in with single sign-on'));
  await application(tab);
  t.is(new URL(tab.page.url()).pathname, '/events');
  t.is(provider.requests[0]?.get('scope'), 'openid groups offline_access');
  await tab.page.getByText('sso:jane').first().waitFor({ state: 'attached' });
  const first = await tokenOf(tab);
  t.is(
    (await cluster.api('GET', '/api', undefined, { anonymous: true, headers: { authorization: `Bearer ${first}` } }))
      .status,
    401,
  );
  await tab.page.clock.fastForward('31:00');
  await waitFor(async () => (await tokenOf(tab)) !== first);
  t.is(provider.refreshCount, 1);
  await tab.close();
});

on(
  'a refusal by the provider, a forged callback and a wrong token are explained; a valid token logs in',
  async (t, cluster) => {
    const tab = await teamTab(cluster, '/login/callback?code=stolen&state=guessed');
    const alert = tab.page.getByRole('alert');
    await alert.getByText('did not start that login').waitFor();
    provider.refusal = '<img src=x onerror=alert(1)> is not assigned';
    await tab.pressOn(button(tab, 'Log in with single sign-on'));
    await alert.getByText(provider.refusal).waitFor();
    await tab.page.getByLabel('Bearer token').fill('wrong');
    await tab.page.keyboard.press('Enter');
    await alert.getByText('did not accept this token').waitFor();
    await tab.page.getByLabel('Bearer token').fill(provider.idToken());
    await tab.page.keyboard.press('Enter');
    await application(tab);
    t.false((await tokenOf(tab)).includes('.'), 'the JWT itself is not stored');
    await tab.close();
  },
);

on("the team dashboard refuses other hosts and links, and follows the user's role and account", async (t, cluster) => {
  const client = new DashboardClient(teamUrl, tls.caPem);
  t.is((await client.call('GET', '/', { headers: { origin: teamUrl.replace('https', 'http') } })).status, 403);
  t.is((await client.call('GET', '/', { headers: { host: '127.0.0.1:1' } })).status, 403);
  t.is((await client.logIn({ method: 'link', code: 'x' })).status, 400);
  t.is((await client.call('GET', '/api/v1/nodes')).status, 401);
  await cluster.editorKubeconfig('shop');
  const account = '/api/v1/namespaces/shop/serviceaccounts/editor';
  const { body } = await cluster.api('POST', `${account}/token`, '{"spec":{}}');
  await client.logIn({ method: 'token', token: body.status.token });
  t.is((await client.call('GET', '/api/v1/nodes')).status, 403);
  const socket = await client.openSocket();
  await socket.open(1, '/api/v1/namespaces/shop/pods?watch=true');
  t.true(socket.has('opened', 1));
  await cluster.api('DELETE', '/apis/rbac.authorization.k8s.io/v1/namespaces/shop/rolebindings/editor');
  t.is((await socket.errorOf(1)).code, 403);
  await cluster.api('DELETE', account);
  t.is(await socket.closed, CLOSE_UNAUTHORIZED);
});
