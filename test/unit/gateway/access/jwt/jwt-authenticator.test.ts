import { generateKeyPairSync } from 'node:crypto';
import test from 'ava';
import { SignJWT } from 'jose';
import { JwtAuthenticator } from '../../../../../gateway/access/jwt/jwt-authenticator.js';
import { parseWebToken } from '../../../../../gateway/access/jwt/web-token.js';
import { silentLogger } from '../../../../../runtime/process/logger.js';
import { parseAuthenticationConfiguration } from '../../../../../schemas/access/read-authentication.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';
import { aKey, signedBy } from '../../../../harness/servers/token-issuer.js';

const URL = 'https://login.test';
const KEY = aKey('one');
const RSA = generateKeyPairSync('rsa', { modulusLength: 2048 });
const SHORT_RSA = generateKeyPairSync('rsa', { modulusLength: 1024 });
const clock = new ManualClock();
const seconds = clock.now() / 1000;
const CLAIMS = { iss: URL, aud: 'troupe', exp: seconds + 60, sub: 'jane', roles: ['dev', ''], jti: '7' };
const USERNAME = { claim: 'sub', prefix: 'sso:' };

function tokensOf(
  more: { claimMappings?: object; claimValidationRules?: object[]; userValidationRules?: object[] } = {},
) {
  const issuer = { url: URL, audiences: ['troupe'] };
  const jwt = [{ issuer, claimMappings: { username: USERNAME }, ...more }];
  const file = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'AuthenticationConfiguration', jwt };
  const asked: string[] = [];
  const get = async (url: string) => {
    asked.push(url);
    return url.endsWith('/keys')
      ? { keys: [KEY.jwk, ...[RSA, SHORT_RSA].map(({ publicKey }) => publicKey.export({ format: 'jwk' }))] }
      : { issuer: URL, jwks_uri: `${URL}/keys` };
  };
  const tokens = new JwtAuthenticator(parseAuthenticationConfiguration(file, ['https://own.test']).issuers, {
    get,
    clock,
    logger: silentLogger,
  });
  return { tokens, asked };
}

test('claims are mapped to a user by claim name and by expression', async (t) => {
  const { tokens } = tokensOf({
    claimMappings: {
      username: USERNAME,
      groups: { expression: 'claims.roles.map(role, "sso:" + role)' },
      uid: { claim: 'jti' },
      extra: [{ key: 'login.test/roles', valueExpression: 'claims.roles' }],
    },
  });
  t.deepEqual(await tokens.verify(signedBy(KEY, CLAIMS)), {
    name: 'sso:jane',
    uid: '7',
    groups: ['sso:dev', 'sso:', 'system:authenticated'],
    extra: { 'authentication.kubernetes.io/credential-id': ['JTI=7'], 'login.test/roles': ['dev'] },
  });
});

test('a key without an ID verifies tokens of each RSA algorithm, with or without a key ID', async (t) => {
  const { tokens } = tokensOf();
  for (const header of [{ alg: 'RS256' }, { alg: 'RS512', kid: 'any' }, { alg: 'PS384' }])
    t.like(await tokens.verify(await new SignJWT(CLAIMS).setProtectedHeader(header).sign(RSA.privateKey)), {
      name: 'sso:jane',
    });
});

test("an issuer's RSA key may have 1,024 bits, as in Kubernetes", async (t) => {
  const token = signedBy({ ...KEY, privateKey: SHORT_RSA.privateKey }, CLAIMS, { alg: 'RS256' });
  t.like(await tokensOf().tokens.verify(token), { name: 'sso:jane' });
});

const unsigned = (header: object) => {
  const encoded = (value: object) => Buffer.from(JSON.stringify(value)).toString('base64url');
  return `${encoded(header)}.${encoded(CLAIMS)}.${encoded({})}`;
};

const refused: Readonly<Record<string, string>> = {
  'that has expired': signedBy(KEY, { ...CLAIMS, exp: seconds - 1 }),
  'without an expiry': signedBy(KEY, { ...CLAIMS, exp: undefined }),
  'that is not valid until tomorrow': signedBy(KEY, { ...CLAIMS, nbf: seconds + 86_400 }),
  'for another audience': signedBy(KEY, { ...CLAIMS, aud: ['shop'] }),
  'from another issuer': signedBy(KEY, { ...CLAIMS, iss: 'https://other.test' }),
  'signed by another key with the same key ID': signedBy(aKey('one'), CLAIMS),
  'without a signature': unsigned({ alg: 'none' }),
  'that specifies a symmetric algorithm': unsigned({ alg: 'HS256', kid: 'one' }),
  'with an empty username': signedBy(KEY, { ...CLAIMS, sub: '' }),
  'with an unknown critical header': signedBy(KEY, CLAIMS, { crit: ['bound'], bound: true }),
  'that is malformed': 'a.b.c',
};

for (const [what, token] of Object.entries(refused))
  test(`a token ${what} is rejected`, async (t) => {
    t.is(await tokensOf().tokens.verify(token), undefined);
  });

test('claim and user validation rules reject tokens', async (t) => {
  const token = signedBy(KEY, CLAIMS);
  const isLetIn = async (more: Parameters<typeof tokensOf>[0]) =>
    (await tokensOf(more).tokens.verify(token)) !== undefined;
  t.true(await isLetIn({ claimValidationRules: [{ claim: 'jti', requiredValue: '7' }] }));
  t.false(await isLetIn({ claimValidationRules: [{ claim: 'jti', requiredValue: '8' }] }));
  t.false(await isLetIn({ claimValidationRules: [{ expression: '"ops" in claims.roles' }] }));
  const rule = { expression: "!user.username.startsWith('system:')", message: 'reserved' };
  t.true(await isLetIn({ userValidationRules: [rule] }));
  const username = { expression: '"system:" + claims.sub' };
  t.false(await isLetIn({ claimMappings: { username }, userValidationRules: [rule] }));
});

test('tokens signed by an unknown key do not each cause a request to the issuer', async (t) => {
  const { tokens, asked } = tokensOf();
  const forged = signedBy(aKey('two'), CLAIMS);
  for (let i = 0; i < 5; i++) t.is(await tokens.verify(forged), undefined);
  t.is(asked.length, 2);
});

test('an algorithm that is not a string names none', (t) => {
  for (const alg of [{ toString: 0 }, ['RS256']])
    t.is(parseWebToken(`${btoa(JSON.stringify({ alg }))}.e30.x`)?.algorithm, '');
});
