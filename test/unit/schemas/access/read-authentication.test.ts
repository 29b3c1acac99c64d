import test from 'ava';
import { parseAuthenticationConfiguration } from '../../../../schemas/access/read-authentication.js';

const OWN = 'https://own.test';
const ISSUER = { url: 'https://login.test', audiences: ['troupe'] };
const USERNAME = { claim: 'sub', prefix: '' };
const read = (...jwt: readonly object[]) =>
  parseAuthenticationConfiguration(
    { apiVersion: 'apiserver.config.k8s.io/v1beta1', kind: 'AuthenticationConfiguration', jwt },
    [OWN],
  );

const one = (more: object) => ({ issuer: ISSUER, claimMappings: { username: USERNAME }, ...more });

const refused: readonly (readonly [string, readonly object[], RegExp])[] = [
  ['without a username mapping', [one({ claimMappings: {} })], /^jwt\[0\]\.claimMappings\.username: Required value/],
  [
    'with a username claim but no prefix',
    [one({ claimMappings: { username: { claim: 'sub' } } })],
    /prefix is required when claim is set/,
  ],
  ['with an http URL', [one({ issuer: { ...ISSUER, url: 'http://login.test' } })], /URL scheme must be https/],
  [
    'with the URL of the cluster itself',
    [one({ issuer: { ...ISSUER, url: OWN } })],
    /must not overlap with disallowed issuers/,
  ],
  ['that is listed twice', [one({}), one({})], /^jwt\[1\]\.issuer\.url: Duplicate value: "https:\/\/login.test"/],
  [
    'with two audiences but no MatchAny policy',
    [one({ issuer: { ...ISSUER, audiences: ['a', 'b'] } })],
    /must be MatchAny for multiple audiences/,
  ],
  [
    'that maps an unverified email to the username',
    [one({ claimMappings: { username: { expression: 'claims.email' } } })],
    /claims\.email_verified must be used/,
  ],
  [
    'with a claim validation rule that is not boolean',
    [one({ claimValidationRules: [{ expression: '1' }] })],
    /must evaluate to bool but got int/,
  ],
  [
    'with an unknown field',
    [one({ claimMapping: {} })],
    /^strict decoding error: unknown field "jwt\[0\]\.claimMapping"$/,
  ],
  [
    'with an extra key reserved for Kubernetes',
    [one({ claimMappings: { username: USERNAME, extra: [{ key: 'a.k8s.io/x', valueExpression: '"a"' }] } })],
    /reserved for Kubernetes use/,
  ],
];

for (const [what, jwt, message] of refused)
  test(`an issuer ${what} is rejected`, (t) => {
    t.throws(() => read(...jwt), { message });
  });

test('a verified email may be the username, and the discovery URL defaults from the issuer URL', (t) => {
  const username = { expression: 'claims.email_verified ? claims.email : ""' };
  t.is(read(one({ claimMappings: { username } })).issuers.length, 1);
  t.is(read(one({})).issuers[0]?.discoveryUrl, 'https://login.test/.well-known/openid-configuration');
});
