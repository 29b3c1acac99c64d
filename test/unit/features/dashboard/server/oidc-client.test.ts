import test from 'ava';
import { OidcClient, type ProviderRequest } from '../../../../../features/dashboard/server/oidc-client.js';
import { aKey, signedBy } from '../../../../harness/token-issuer.js';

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
  const settings = { clientId: 'my-ui', clientSecret, scopes: undefined, redirectUrl: url, issuer };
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
