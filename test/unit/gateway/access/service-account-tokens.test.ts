import { createPublicKey, generateKeyPairSync, type webcrypto, verify } from 'node:crypto';
import test from 'ava';
import { ServiceAccountTokens } from '../../../../gateway/access/service-account-tokens.js';
import type { TokenRules } from '../../../../gateway/access/token-rules.js';
import { configurationAnswer } from '../../../../gateway/discovery/issuer.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const subject = { namespace: 'default', serviceAccount: { name: 'robot', uid: 'u' } };

test('a token is valid for its audiences until it expires or its service account is deleted', async (t) => {
  const clock = new ManualClock();
  let exists = true;
  const tokens = new ServiceAccountTokens(privateKey, clock, new SystemRandom(), () => exists);
  const { token } = tokens.issue({ ...subject, audiences: ['vault', 'mail'] });
  const reviewed = await tokens.review(token, ['mail', 'other']);
  t.is(reviewed?.user.name, 'system:serviceaccount:default:robot');
  t.deepEqual(reviewed?.audiences, ['mail']);
  t.is(await tokens.review(token, []), undefined);
  t.is(await tokens.verify(token), undefined);
  const own = tokens.issue(subject).token;
  t.deepEqual((await tokens.review(own, []))?.audiences, ['https://kubernetes.default.svc.cluster.local']);
  exists = false;
  t.is(await tokens.review(own, []), undefined);
  exists = true;
  await clock.advance(3_660_000);
  t.is((await tokens.verify(own))?.name, 'system:serviceaccount:default:robot', 'a minute of clock skew is tolerated');
  await clock.advance(1_000);
  t.is(await tokens.verify(own), undefined);
});

test('an automounted token is extended to a year, since applications may never reload it', async (t) => {
  const clock = new ManualClock();
  const tokens = new ServiceAccountTokens(privateKey, clock, new SystemRandom(), () => true);
  const pod = { name: 'web', uid: 'p' };
  const unasked = tokens.issue({ ...subject, pod, expirationSeconds: 3607 });
  t.is(unasked.expiresAtMs, Math.floor(clock.now() / 1000) * 1000 + 3_607_000);
  const others = [
    tokens.issue({ ...subject, expirationSeconds: 3607 }),
    tokens.issue({ ...subject, pod, expirationSeconds: 3607, audiences: ['vault'] }),
    tokens.issue({ ...subject, pod, expirationSeconds: 3600 }),
  ];
  clock.jump(7_200_000);
  t.is((await tokens.verify(unasked.token))?.staleAfterMs, unasked.expiresAtMs);
  for (const { token, audiences } of others) t.is(await tokens.review(token, audiences), undefined);
  clock.jump(366 * 24 * 3_600_000);
  t.is(await tokens.verify(unasked.token), undefined);
});

test('a token can be verified with the published keys', (t) => {
  const tokens = new ServiceAccountTokens(privateKey, new ManualClock(), new SystemRandom(), () => true);
  const [header = '', body = '', signature = ''] = tokens.issue(subject).token.split('.');
  const { kid, alg } = JSON.parse(Buffer.from(header, 'base64url').toString()) as { kid: string; alg: string };
  const [jwk] = tokens.keys as [webcrypto.JsonWebKey & { kid: string; alg: string }];
  t.deepEqual([kid, alg], [jwk.kid, jwk.alg]);
  const key = createPublicKey({ key: jwk, format: 'jwk' });
  const text = Buffer.from(`${header}.${body}`);
  t.true(verify('sha256', text, { key, dsaEncoding: 'ieee-p1363' }, Buffer.from(signature, 'base64url')));
});

test('a legacy Secret token has the Kubernetes claims and is valid as long as its Secret exists', async (t) => {
  const clock = new ManualClock();
  let gone = '';
  const exists = (type: string, namespace: string | undefined, name: string, uid: string) =>
    gone !== [type, namespace, name, uid].join();
  const tokens = new ServiceAccountTokens(privateKey, clock, new SystemRandom(), exists, {
    issuers: [],
    secondsMax: 7200,
  });
  const { token } = tokens.issue({ ...subject, secret: { name: 'key', uid: 's' }, isLegacy: true });
  const claims = JSON.parse(Buffer.from(token.split('.')[1]!, 'base64url').toString());
  t.is(claims.exp, undefined);
  t.like(claims, {
    iss: 'kubernetes/serviceaccount',
    'kubernetes.io/serviceaccount/namespace': 'default',
    'kubernetes.io/serviceaccount/secret.name': 'key',
    'kubernetes.io/serviceaccount/service-account.name': 'robot',
    'kubernetes.io/serviceaccount/service-account.uid': 'u',
    sub: 'system:serviceaccount:default:robot',
  });
  clock.jump(50 * 365 * 86_400_000);
  t.like(await tokens.verify(token), { name: 'system:serviceaccount:default:robot', uid: 'u', extra: {} });
  t.is(await tokens.review(token, ['vault']), undefined);
  for (const one of ['secrets,default,key,s', 'serviceaccounts,default,robot,u']) {
    gone = one;
    t.is(await tokens.verify(token), undefined);
  }
});

test('token lifetime is capped at the configured maximum', (t) => {
  const rules = { issuers: [], secondsMax: 7200 };
  const clock = new ManualClock();
  const tokens = new ServiceAccountTokens(privateKey, clock, new SystemRandom(), () => true, rules);
  const lifeOf = (more: object) => (tokens.issue({ ...subject, ...more }).expiresAtMs - clock.now()) / 1000;
  t.is(lifeOf({ expirationSeconds: 86_400 }), 7200);
  t.is(lifeOf({ expirationSeconds: 3_600 }), 3_600);
});

test('after a change of signing key and issuer, old tokens stay valid while their key is trusted', async (t) => {
  const start = (rules?: TokenRules) =>
    new ServiceAccountTokens(privateKey, new ManualClock(), new SystemRandom(), () => true, rules);
  const rsa = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const login = 'https://login.test';
  const former = start();
  const now = start({ issuers: [login], signer: rsa.privateKey, keysUrl: `${login}/keys` });
  const after = start({ issuers: [login], signer: rsa.privateKey, verifiers: [] });
  t.deepEqual(
    now.keys.map((key) => (key as { alg: string }).alg),
    ['RS256', 'ES256'],
  );
  const [old, fresh] = [former.issue(subject).token, now.issue(subject).token];
  const claims = JSON.parse(Buffer.from(fresh.split('.')[1]!, 'base64url').toString());
  t.like(claims, { iss: login, aud: [login] });
  const isValid = async (tokens: ServiceAccountTokens, token: string) => (await tokens.verify(token)) !== undefined;
  t.deepEqual([await isValid(now, old), await isValid(now, fresh)], [true, true]);
  t.deepEqual([await isValid(after, old), await isValid(after, fresh)], [false, true]);
  t.false(await isValid(former, fresh));
  const { body } = configurationAnswer(now, { headers: {} } as never, 'here:6443') as unknown as { body: Buffer };
  t.like(JSON.parse(body.toString()), { issuer: login, jwks_uri: `${login}/keys` });
});

test('in a site, an automounted token is due after a day, and no token lasts longer than elsewhere', async (t) => {
  const clock = new ManualClock();
  const tokens = new ServiceAccountTokens(privateKey, clock, new SystemRandom(), () => true);
  const inSite = { ...subject, pod: { name: 'web', uid: 'p' }, isForSite: true };
  const [automounted, other] = [3607, 3600].map((expirationSeconds) => tokens.issue({ ...inSite, expirationSeconds }));
  t.deepEqual([automounted!.expiresAtMs - clock.now(), other!.expiresAtMs - clock.now()], [86_400_000, 3_600_000]);
  clock.jump(7_200_000);
  t.is((await tokens.verify(automounted!.token))?.staleAfterMs, automounted!.expiresAtMs);
  t.is(await tokens.verify(other!.token), undefined);
  clock.jump(365 * 24 * 3_600_000);
  t.is(await tokens.verify(automounted!.token), undefined);
});
