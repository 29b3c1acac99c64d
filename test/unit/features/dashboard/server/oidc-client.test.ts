import test from 'ava';
import {
  OidcClient,
  type OidcSettings,
  type ProviderRequest,
} from '../../../../../features/dashboard/server/oidc-client.js';
import { aKey, signedBy } from '../../../../harness/servers/token-issuer.js';

const url = 'https://issuer.test';
const CLAIMS = { iss: url, aud: 'my-ui', sub: 'jane', iat: 1, exp: 2 ** 40 };

/** Returns the request to the token endpoint. */
async function logIn(claims: object, clientSecret?: string, methods?: string[]): Promise<ProviderRequest> {
  const document = { issuer: url, token_endpoint: url, token_endpoint_auth_methods_supported: methods };
  const tokens = { id_token: signedBy(aKey('one'), { ...CLAIMS, ...claims }), refresh_token: null };
  const issuer = () => ({ url, discoveryUrl: url, caPem: undefined });
  const requests: ProviderRequest[] = [];
  const call = async (request: ProviderRequest) => {
    requests.push(request);
    return { status: 200, body: Buffer.from(JSON.stringify(request.form ? tokens : document)) };
  };
  const settings = { clientId: 'my-ui', clientSecret: () => clientSecret, scopes: undefined, redirectUrl: url, issuer };
  await new OidcClient(settings, call, { monotonic: () => 0 }).redeem('code', 'verifier');
  return requests[1]!;
}

test('an ID token of another issuer or for another client is refused', async (t) => {
  for (const claims of [{ iss: 'https://other.test' }, { aud: 'cli' }, { aud: ['my-ui', 'cli'], azp: 'cli' }])
    await t.throwsAsync(logIn(claims), { code: 401, message: /ID token is invalid/ });
  for (const claims of [{ iat: undefined }, { aud: ['my-ui', 'cli'], azp: 'my-ui' }])
    await t.notThrowsAsync(logIn(claims));
});

test('the client authenticates as the provider supports', async (t) => {
  t.is((await logIn({}, 'a_b:c')).headers?.['authorization'], `Basic ${btoa('my-ui:a_b%3Ac')}`);
  t.is((await logIn({}, 'a_b:c', ['client_secret_post'])).form?.get('client_secret'), 'a_b:c');
  t.deepEqual(Object.fromEntries((await logIn({})).form!), {
    grant_type: 'authorization_code',
    client_id: 'my-ui',
    code: 'code',
    code_verifier: 'verifier',
    redirect_uri: url,
  });
});

const GOOGLE = { issuer: 'https://accounts.google.com', scopes_supported: ['openid', 'email', 'profile'] };
const KEYCLOAK = { authorization_endpoint: `${url}/realms/shop/protocol/openid-connect/auth` };

/** The provider answers every POST with `status`. */
function clientOf(more: object, settings: Partial<OidcSettings> = {}, status = 200) {
  const document = { issuer: url, authorization_endpoint: url, scopes_supported: ['email', 'offline_access'], ...more };
  const posts: ProviderRequest[] = [];
  const call = async (request: ProviderRequest) => {
    if (!request.form) return { status: 200, body: Buffer.from(JSON.stringify(document)) };
    posts.push(request);
    return { status, body: Buffer.from(status === 200 ? '' : '{"error":"invalid_client"}') };
  };
  const issuer = () => ({ url: document.issuer, discoveryUrl: url, caPem: undefined });
  const all = {
    clientId: 'my-ui',
    clientSecret: () => undefined,
    scopes: undefined,
    redirectUrl: url,
    issuer,
    ...settings,
  };
  return { client: new OidcClient(all, call, { monotonic: () => 0 }), posts };
}

test('each provider is asked for a refresh token in its own way, unless a flag says otherwise', async (t) => {
  const queryOf = async (...args: Parameters<typeof clientOf>) => {
    const { searchParams } = new URL(await clientOf(...args).client.authorizationUrl());
    return ['scope', 'access_type', 'prompt', 'hd'].map((name) => searchParams.get(name));
  };
  t.deepEqual(await queryOf({}), ['openid email offline_access', null, null, null]);
  t.deepEqual(await queryOf(KEYCLOAK), ['openid email', null, null, null]);
  t.deepEqual(await queryOf(KEYCLOAK, { scopes: ['offline_access'] }), ['openid offline_access', null, null, null]);
  t.deepEqual(await queryOf(GOOGLE), ['openid email profile', 'offline', 'consent', null]);
  t.deepEqual(await queryOf(GOOGLE, { parameters: { prompt: '', hd: 'a.test' } }), [
    'openid email profile',
    'offline',
    null,
    'a.test',
  ]);
});

test("a refresh token is revoked only over HTTPS, and only if that spares the user's other logins", async (t) => {
  const postsOf = async (...args: Parameters<typeof clientOf>) => {
    const { client, posts } = clientOf(...args);
    await client.revoke('r');
    return posts.map((post) => `${post.url} ${post.form?.toString()}`);
  };
  const revoking = { revocation_endpoint: `${url}/revoke` };
  t.deepEqual(await postsOf(revoking), [`${url}/revoke token_type_hint=refresh_token&token=r&client_id=my-ui`]);
  t.deepEqual(await postsOf({}), []);
  t.deepEqual(await postsOf({ ...GOOGLE, ...revoking }), []);
  await t.throwsAsync(postsOf({ revocation_endpoint: 'http://issuer.test' }), {
    message: /no https revocation_endpoint/,
  });
  await t.throwsAsync(postsOf(revoking, {}, 401), { message: 'invalid_client' });
});
