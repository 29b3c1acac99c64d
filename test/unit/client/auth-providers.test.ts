import { readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { type CredentialSource, credentialSource } from '../../../client/kubeconfig/credential-source.js';
import { loadKubeconfig } from '../../../client/kubeconfig/load-kubeconfig.js';
import { ForegroundClock } from '../../../runtime/process/clock.js';
import { aKey, signedBy, tokenIssuer } from '../../harness/servers/token-issuer.js';
import { newDataDirectory } from '../../harness/cluster/troupe-process.js';

const idToken = signedBy(aKey('one'), { exp: 2 ** 40 });
const clock = Object.assign(new ForegroundClock(), { now: () => 1_000_000 });

function aKubeconfig(t: ExecutionContext, name: string, config: object): { file: string; source: CredentialSource } {
  const file = path.join(newDataDirectory(), 'config');
  t.teardown(() => rmSync(path.dirname(file), { recursive: true }));
  const content = {
    clusters: [{ name: 'a', cluster: { server: 'https://127.0.0.1:9' } }],
    contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
    users: [{ name: 'a', user: { 'auth-provider': { name, config } } }],
  };
  writeFileSync(file, JSON.stringify(content));
  return { file, source: credentialSource(loadKubeconfig([file], 'a'), clock) };
}

/** The issuer responds with `refreshToken`. The kubeconfig has `old`. */
async function anOidcKubeconfig(t: ExecutionContext, refreshToken?: string) {
  const tokens = JSON.stringify({ id_token: idToken, refresh_token: refreshToken });
  const refreshes: unknown[] = [];
  const { url, caPem } = await tokenIssuer(t, (request, response) => {
    refreshes.push(request.url);
    response.end(tokens);
  });
  const issuer = { 'idp-issuer-url': url, 'idp-certificate-authority-data': btoa(caPem) };
  return { ...aKubeconfig(t, 'oidc', { ...issuer, 'client-id': 'c', 'refresh-token': 'old' }), refreshes };
}

test('refreshed tokens are saved, and a kubeconfig in JSON stays JSON', async (t) => {
  const { file, source } = await anOidcKubeconfig(t, '0123');
  t.is((await source()).authorization, `Bearer ${idToken}`);
  const { config } = JSON.parse(readFileSync(file, 'utf8')).users[0].user['auth-provider'];
  t.like(config, { 'id-token': idToken, 'refresh-token': '0123' });
});

test('commands that start together redeem the refresh token once, also after one was killed', async (t) => {
  const { file, source, refreshes } = await anOidcKubeconfig(t, 'new');
  writeFileSync(`${file}.refresh.lock`, '');
  utimesSync(`${file}.refresh.lock`, 1, 1);
  const other = credentialSource(loadKubeconfig([file], 'a'), clock);
  for (const { authorization } of await Promise.all([source(), other()])) t.is(authorization, `Bearer ${idToken}`);
  t.is(refreshes.length, 1);
  t.deepEqual(readdirSync(path.dirname(file)), ['config']);
});

test('a kubeconfig that cannot be written is an error only if the refresh token has changed', async (t) => {
  const [kept, rotated] = [await anOidcKubeconfig(t), await anOidcKubeconfig(t, 'new')];
  for (const { file } of [kept, rotated]) rmSync(file);
  t.is((await kept.source()).authorization, `Bearer ${idToken}`);
  await t.throwsAsync(rotated.source(), { message: /^failed to save the new refresh token in / });
});

test('an expired ID token without a refresh token asks for a new login', async (t) => {
  const { source } = aKubeconfig(t, 'oidc', { 'id-token': signedBy(aKey('one'), { exp: 1 }) });
  await t.throwsAsync(source(), { message: /no valid id-token and no refresh-token: log in again$/ });
});

test("the gcp provider's access token is sent", async (t) => {
  const { source } = aKubeconfig(t, 'gcp', { 'access-token': 'abc' });
  t.is((await source()).authorization, 'Bearer abc');
});

test("an expired gcp or azure token is replaced with the command's", async (t) => {
  const command = {
    'access-token': 'old',
    'cmd-path': 'echo',
    'cmd-args': '{"credential": {"token": "$HOME", "until": "2030-01-01T00:00:00Z"}}',
    'token-key': '{.credential.token}',
    'expiry-key': '{.credential.until}',
  };
  const expiries = { gcp: { expiry: '1970-01-01T00:00:01Z' }, azure: { 'expires-on': '1' } };
  for (const [name, expiry] of Object.entries(expiries)) {
    const { source } = aKubeconfig(t, name, { ...command, ...expiry });
    t.like(await source(), { authorization: 'Bearer $HOME', expiresAtMs: Date.UTC(2030, 0) });
    await t.throwsAsync(aKubeconfig(t, name, { 'access-token': 'old', ...expiry }).source(), {
      message: /log in again$/,
    });
  }
});

test("any provider's tokenFile is sent", async (t) => {
  const { file } = aKubeconfig(t, 'unused', {});
  writeFileSync(file, 'abc\n');
  t.is((await aKubeconfig(t, 'tokenFile', { tokenFile: file }).source()).authorization, 'Bearer abc');
});

test("any provider's exec is run, and a provider without credentials is an error", async (t) => {
  const exec = { command: 'echo', args: [JSON.stringify({ kind: 'ExecCredential', status: { token: 'abc' } })] };
  t.is((await aKubeconfig(t, 'exec', { exec }).source()).authorization, 'Bearer abc');
  await t.throwsAsync(aKubeconfig(t, 'openstack', {}).source(), { message: /"openstack" is not supported/ });
});
