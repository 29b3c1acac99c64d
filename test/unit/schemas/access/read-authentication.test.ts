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
  ['without a name', [one({ claimMappings: {} })], /^jwt\[0\]\.claimMappings\.username: Required value/],
  [
    'with a claim without a prefix',
    [one({ claimMappings: { username: { claim: 'sub' } } })],
    /prefix is required when claim is set/,
  ],
  ['over http', [one({ issuer: { ...ISSUER, url: 'http://login.test' } })], /URL scheme must be https/],
  ['with our own URL', [one({ issuer: { ...ISSUER, url: OWN } })], /must not overlap with disallowed issuers/],
  ['there twice', [one({}), one({})], /^jwt\[1\]\.issuer\.url: Duplicate value: "https:\/\/login.test"/],
  [
    'for two audiences',
    [one({ issuer: { ...ISSUER, audiences: ['a', 'b'] } })],
    /must be MatchAny for multiple audiences/,
  ],
  [
    'by addresses that nobody has proved',
    [one({ claimMappings: { username: { expression: 'claims.email' } } })],
    /claims\.email_verified must be used/,
  ],
  [
    'with an expression that says neither yes nor no',
    [one({ claimValidationRules: [{ expression: '1' }] })],
    /must evaluate to bool but got int/,
  ],
  [
    'with a field that nobody knows',
    [one({ claimMapping: {} })],
    /^strict decoding error: unknown field "jwt\[0\]\.claimMapping"$/,
  ],
  [
    'with a key of Kubernetes',
    [one({ claimMappings: { username: USERNAME, extra: [{ key: 'a.k8s.io/x', valueExpression: '"a"' }] } })],
    /reserved for Kubernetes use/,
  ],
];

for (const [what, jwt, message] of refused)
  test(`an issuer ${what} is refused`, (t) => {
    t.throws(() => read(...jwt), { message });
  });

test('a proved address may be a name', (t) => {
  const username = { expression: 'claims.email_verified ? claims.email : ""' };
  t.is(read(one({ claimMappings: { username } })).issuers.length, 1);
  t.is(read(one({})).issuers[0]?.discoveryUrl, 'https://login.test/.well-known/openid-configuration');
});
