/** kubectl, Troupe's own commands and the dashboard in Chromium log in through a real OpenID Connect provider. */
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import path from 'node:path';
import test from 'ava';
import { parse, stringify } from 'yaml';
import { callIssuer } from '../../../runtime/services/call-issuer.js';
import { DashboardClient } from '../../harness/cluster/dashboard-client.js';
import type { DashboardCluster } from '../../harness/cluster/dashboard-cluster.js';
import type { DashboardTab } from '../../harness/cluster/dashboard-tab.js';
import { until, waitFor } from '../../harness/deadlines.js';
import { KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { onDashboard } from '../../harness/cluster/on-dashboard.js';
import { RealOidcProvider } from '../../harness/servers/real-oidc-provider.js';
import { tlsFiles } from '../../harness/fixtures/tls-files.js';
import { newDataDirectory, runTroupe } from '../../harness/cluster/troupe-process.js';

const teardowns: (() => void)[] = [];
const provider = await RealOidcProvider.start({ teardown: (stop) => teardowns.push(stop) });
const [tls, data] = [await tlsFiles(), newDataDirectory()];
const probe = createServer().listen(0, '127.0.0.1');
await once(probe, 'listening');
const teamUrl = `https://127.0.0.1:${(probe.address() as AddressInfo).port}`;
probe.close();

const KUBECTL = { client_id: 'kubectl', client_secret: 'of+kubectl/:' };
const KUBECTL_CALLBACK = `${provider.url}/callback`;
const PODS = '/api/v1/namespaces/shop/pods';

function write(name: string, content: string): string {
  writeFileSync(path.join(data, name), content);
  return path.join(data, name);
}

/** Also rotates the provider's signing key. Returns the secret's file. */
function useDashboardSecret(secret: string): string {
  provider.configure([
    { client_id: 'dashboard', client_secret: secret, redirect_uris: [`${teamUrl}/login/callback`] },
    { ...KUBECTL, redirect_uris: [KUBECTL_CALLBACK] },
  ]);
  return write('client-secret', secret);
}

const issuer = {
  url: provider.url,
  certificateAuthority: provider.caPem,
  audiences: ['dashboard', 'kubectl'],
  audienceMatchPolicy: 'MatchAny',
};
const claimMappings = { username: { claim: 'email', prefix: 'sso:' }, groups: { claim: 'groups', prefix: 'sso:' } };
const authentication = {
  apiVersion: 'apiserver.config.k8s.io/v1',
  kind: 'AuthenticationConfiguration',
  jwt: [{ issuer, claimMappings }],
};

const on = await onDashboard(
  {
    trustedPem: tls.certificatePem,
    data,
    flags: [
      `--dashboard-url=${teamUrl}`,
      `--dashboard-tls-cert-file=${write('dashboard.crt', tls.certificatePem)}`,
      `--dashboard-tls-key-file=${write('dashboard.key', tls.keyPem)}`,
      '--dashboard-oidc-client-id=dashboard',
      `--dashboard-oidc-client-secret-file=${useDashboardSecret('first+secret/:')}`,
      '--dashboard-oidc-auth-params=prompt=consent',
      `--authentication-config=${write('authentication.yaml', stringify(authentication))}`,
    ],
  },
  async ({ troupe: { kubectl } }) => {
    await kubectl.ok('create namespace shop');
    await kubectl.ok('create rolebinding dev -n shop --clusterrole edit --group sso:dev');
  },
);

test.after.always(() => {
  for (const stop of teardowns) stop();
});

async function enterName({ page }: DashboardTab, name: string): Promise<void> {
  provider.groups.set(name, ['dev']);
  await page.getByLabel('Name', { exact: true }).fill(name);
  await page.keyboard.press('Enter');
}

/** Does what a login helper does: it gets a refresh token through the browser, and writes a kubeconfig. */
async function logInKubectl(cluster: DashboardCluster, name: string): Promise<KubectlSession> {
  const tab = await cluster.newTab({ ignoreHTTPSErrors: true });
  const query = {
    client_id: 'kubectl',
    redirect_uri: KUBECTL_CALLBACK,
    response_type: 'code',
    prompt: 'consent',
    scope: 'openid email groups offline_access',
  };
  await tab.page.goto(`${provider.url}/auth?${new URLSearchParams(query).toString()}`);
  const callback = tab.page.waitForRequest((request) => request.url().startsWith(KUBECTL_CALLBACK));
  await enterName(tab, name);
  const code = new URL((await callback).url()).searchParams.get('code') ?? '';
  await tab.close();
  const form = new URLSearchParams({
    ...KUBECTL,
    grant_type: 'authorization_code',
    code,
    redirect_uri: KUBECTL_CALLBACK,
  });
  const headers = { 'content-type': 'application/x-www-form-urlencoded' };
  const { body } = await callIssuer({ url: `${provider.url}/token`, caPem: provider.caPem, form, headers });
  const config = parse(readFileSync(cluster.troupe.kubeconfig, 'utf8'));
  const settings = {
    'idp-issuer-url': provider.url,
    'idp-certificate-authority-data': btoa(provider.caPem),
    'client-id': KUBECTL.client_id,
    'client-secret': KUBECTL.client_secret,
    'refresh-token': JSON.parse(body.toString()).refresh_token,
  };
  config.users = [{ name: config.users[0].name, user: { 'auth-provider': { name: 'oidc', config: settings } } }];
  return new KubectlSession(write(`${name}.kubeconfig`, stringify(config)));
}

function expireIdToken({ kubeconfig }: KubectlSession): void {
  const config = parse(readFileSync(kubeconfig, 'utf8'));
  config.users[0].user['auth-provider'].config['id-token'] = `e30.${btoa('{"exp":1000}')}.x`;
  writeFileSync(kubeconfig, `# A comment\n${stringify(config)}`);
}

async function logInDashboard(cluster: DashboardCluster, name: string): Promise<DashboardTab> {
  const tab = await cluster.newTab({ ignoreHTTPSErrors: true });
  await tab.page.clock.install();
  await tab.page.goto(teamUrl);
  await tab.page.getByRole('button', { name: 'Log in with single sign-on' }).click();
  await enterName(tab, name);
  await tab.page.getByRole('button', { name: `Account: sso:${name}@example.com` }).waitFor();
  await tab.page.getByRole('heading', { level: 1 }).waitFor();
  return tab;
}

const tokenOf = (tab: DashboardTab): Promise<string> => tab.evaluate("localStorage.getItem('troupe.session')");
const clientWith = (token: string): DashboardClient =>
  Object.assign(new DashboardClient(teamUrl, tls.caPem), { token });
const statusOf = async (tab: DashboardTab, target: string): Promise<number> =>
  (await clientWith(await tokenOf(tab)).call('GET', target)).status;

/** Lets half of the ID token's lifetime pass in the page. */
async function awaitRefresh(tab: DashboardTab): Promise<void> {
  const before = await tokenOf(tab);
  await tab.page.clock.fastForward('31:00');
  await waitFor(async () => (await tokenOf(tab)) !== before);
}

on("kubectl has its user's name and groups, and loses a group at the next refresh", async (t, cluster) => {
  const k = await logInKubectl(cluster, 'jane');
  const { username, groups } = (await k.ok('auth whoami -o json').then(JSON.parse)).status.userInfo;
  t.deepEqual([username, groups], ['sso:jane@example.com', ['sso:dev', 'system:authenticated']]);
  await k.ok('create configmap mine -n shop');
  t.regex(await k.fails('get nodes'), /Forbidden/);
  provider.groups.set('jane', []);
  expireIdToken(k);
  t.regex(await k.fails('get configmaps -n shop'), /Forbidden/);
});

on("Troupe's commands and kubectl share a kubeconfig whose refresh tokens work once", async (t, cluster) => {
  const k = await logInKubectl(cluster, 'joe');
  const list = async () =>
    (await runTroupe(['k', 'get', 'serviceaccounts', '-n', 'shop', '--kubeconfig', k.kubeconfig])).stdout;
  t.regex(await list(), /^default/m);
  expireIdToken(k);
  t.regex(await list(), /^default/m);
  const used = readFileSync(k.kubeconfig, 'utf8');
  t.regex(used, /^# A comment\n/);
  await list();
  t.is(readFileSync(k.kubeconfig, 'utf8'), used, 'a valid ID token is not refreshed');
  expireIdToken(k);
  t.regex(await k.ok('get serviceaccounts -n shop'), /^default/m);
  writeFileSync(k.kubeconfig, used);
  expireIdToken(k);
  await t.throwsAsync(list(), { message: /auth-provider failed: .*invalid_grant.*Log in again/ });
});

on('commands that start together with an expired ID token keep the login', async (t, cluster) => {
  const k = await logInKubectl(cluster, 'kim');
  const args = ['k', 'get', 'serviceaccounts', '-n', 'shop', '--kubeconfig', k.kubeconfig];
  for (const { stdout } of await Promise.all([1, 2, 3].map(() => runTroupe(args)))) t.regex(stdout, /^default/m);
  expireIdToken(k);
  t.regex(await k.ok('get serviceaccounts -n shop'), /^default/m);
});

on('a user with 500 groups can use kubectl and the dashboard', async (t, cluster) => {
  const [k, tab] = [await logInKubectl(cluster, 'lee'), await logInDashboard(cluster, 'lee')];
  provider.groups.set('lee', [...Array.from({ length: 499 }, (_, i) => String(i).padStart(36, 'g')), 'dev']);
  t.regex(await k.ok('get serviceaccounts -n shop'), /^default/m);
  await awaitRefresh(tab);
  t.true((await tokenOf(tab)).length > 32_768);
  await tab.page.reload();
  await tab.page.getByRole('button', { name: 'Account: sso:lee@example.com' }).waitFor();
  t.is(await statusOf(tab, PODS), 200);
  await tab.close();
});

on("the dashboard has its user's groups, refreshes them, and revokes the login at logout", async (t, cluster) => {
  const tab = await logInDashboard(cluster, 'ada');
  t.deepEqual([await statusOf(tab, PODS), await statusOf(tab, '/api/v1/nodes')], [200, 403]);
  provider.groups.set('ada', []);
  await awaitRefresh(tab);
  t.is(await statusOf(tab, PODS), 403);
  const copied = clientWith(await tokenOf(tab));
  await tab.page.getByRole('button', { name: /^Account/ }).click();
  await tab.page.getByRole('button', { name: 'Log out' }).click();
  await tab.page.getByRole('button', { name: 'Log in with single sign-on' }).waitFor();
  await tab.close();
  t.is((await copied.call('GET', '/-/session')).status, 401);
  await waitFor(() => provider.revoked.includes('dashboard'));
  // The gateway forgets the logout, so only the provider can still refuse.
  await cluster.troupe.crash();
  t.regex((await copied.logIn({ method: 'refresh' })).text, /invalid_grant/);
});

on('a session outlasts a restart, a new client secret and a new signing key', async (t, cluster) => {
  const tab = await logInDashboard(cluster, 'max');
  await cluster.troupe.crash();
  t.is(await statusOf(tab, PODS), 200);
  const k = await logInKubectl(cluster, 'eve');
  useDashboardSecret('second');
  // The API server fetches unknown keys at most every ten seconds.
  await until(
    () => k.run('get configmaps -n shop'),
    ({ code }) => code === 0,
  );
  await awaitRefresh(tab);
  t.is(await statusOf(tab, PODS), 200);
  await tab.close();
});
