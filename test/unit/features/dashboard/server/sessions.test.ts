import test from 'ava';
import { LinkSessions } from '../../../../../features/dashboard/server/link-sessions.js';
import { SESSION_TTL_MS } from '../../../../../features/dashboard/server/sessions.js';
import {
  type TokenSessionDependencies,
  TokenSessions,
} from '../../../../../features/dashboard/server/token-sessions.js';
import { SystemRandom } from '../../../../../runtime/process/random.js';
import { codeOf } from '../../../../harness/cluster/dashboard-client.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';
import { aKey, signedBy } from '../../../../harness/servers/token-issuer.js';

const random = new SystemRandom();
const unauthorized = { name: 'UnauthorizedError' };

function linkSessions() {
  const [store, clock] = [new Map<string, number>(), new ManualClock()];
  const sessions = new LinkSessions(store, clock, random);
  const aLogin = () => ({ method: 'link', code: codeOf(sessions.createLink('http://127.0.0.1:1')) }) as const;
  return { store, clock, sessions, aLogin };
}

test('a link works once, and only for ten minutes', async (t) => {
  const { clock, sessions, aLogin } = linkSessions();
  const [early, late] = [aLogin(), aLogin()];
  clock.jump(599_999);
  t.truthy(sessions.find(await sessions.logIn(early)));
  await t.throwsAsync(sessions.logIn(early), unauthorized);
  clock.jump(1);
  await t.throwsAsync(sessions.logIn(late), unauthorized);
});

test('a code is no session token, a session token is no code, and neither is stored', async (t) => {
  const { store, sessions, aLogin } = linkSessions();
  const [token, { code }] = [await sessions.logIn(aLogin()), aLogin()];
  t.is(sessions.find(code), undefined);
  await t.throwsAsync(sessions.logIn({ method: 'link', code: token }), unauthorized);
  t.false([token, code].some((secret) => JSON.stringify([...store]).includes(secret)));
});

test('a session from a link ends at logout or after 12 hours', async (t) => {
  const { clock, sessions, aLogin } = linkSessions();
  const [first, second] = [await sessions.logIn(aLogin()), await sessions.logIn(aLogin())];
  sessions.logOut(first);
  t.is(sessions.find(first), undefined);
  clock.jump(SESSION_TTL_MS - 1);
  t.truthy(sessions.find(second));
  clock.jump(1);
  t.is(sessions.find(second), undefined);
  await t.throwsAsync(sessions.logIn({ method: 'refresh' }), unauthorized);
});

test('at most 100 links are stored, and expired ones are deleted', (t) => {
  const { store, clock, aLogin } = linkSessions();
  for (let count = 0; count < 150; count++) aLogin();
  t.is(store.size, 100);
  clock.jump(600_000);
  aLogin();
  t.is(store.size, 1);
});

function tokenSessions(secret: string, more: Partial<TokenSessionDependencies> = {}): TokenSessions {
  const accepts = async (bearer: string) => bearer !== 'unknown';
  const sessions = new TokenSessions({ clock: new ManualClock(), random, logger: { warn() {} }, accepts, ...more });
  sessions.useSecret(Buffer.from(secret));
  return sessions;
}

test('a pasted token is trimmed, and refused if the API does not accept it', async (t) => {
  const sessions = tokenSessions('key');
  t.is(sessions.find(await sessions.logIn({ method: 'token', token: ' Bearer abc\r\n' }, ''))?.bearer, 'abc');
  for (const token of ['unknown', '', 'a\r\nb'])
    await t.throwsAsync(sessions.logIn({ method: 'token', token }, ''), unauthorized);
});

test('a token session is valid on gateways with the same or the next key, and only if unchanged', async (t) => {
  const token = await tokenSessions('key').logIn({ method: 'token', token: 'the-bearer' }, '');
  t.false(Buffer.from(token, 'base64url').includes('the-bearer'));
  const other = tokenSessions('key');
  other.useSecret(Buffer.from('next'));
  t.is(other.find(token)?.bearer, 'the-bearer');
  const bytes = Buffer.from(token, 'base64url');
  bytes[30]! ^= 1;
  for (const forged of [bytes.toString('base64url'), token.slice(0, 20), '']) t.is(other.find(forged), undefined);
  t.is(tokenSessions('another').find(token), undefined);
});

test('an OIDC session needs its own nonce, is refreshed at half-life, and ends at logout or after 12 hours', async (t) => {
  const [clock, key] = [new ManualClock(), aKey('one')];
  const issue = async () => ({
    idToken: signedBy(key, { nonce: 'n', exp: clock.now() / 1000 + 300 }),
    refreshToken: 'r',
  });
  const sessions = tokenSessions('key', {
    clock,
    oidc: { authorizationUrl: async () => '', redeem: issue, refresh: issue, revoke: async () => {} },
  });
  const logIn = (nonce: string) => sessions.logIn({ method: 'oidc', code: 'c', verifier: 'v', nonce }, '');
  const refresh = (token: string) => sessions.logIn({ method: 'refresh' }, token);
  await t.throwsAsync(logIn('other'), unauthorized);
  const [kept, left] = [await logIn('n'), await logIn('n')];
  t.is(sessions.find(kept)?.refreshMs, clock.now() + 150_000);
  sessions.logOut(await refresh(left));
  await t.throwsAsync(refresh(left), unauthorized);
  clock.jump(SESSION_TTL_MS - 1_000);
  const refreshed = await refresh(kept);
  t.truthy(sessions.find(refreshed));
  clock.jump(1_000);
  t.is(sessions.find(refreshed), undefined);
});

test('a logout revokes the refresh token once, also of an expired session, and holds if that fails', async (t) => {
  const [clock, key] = [new ManualClock(), aKey('one')];
  const [revoked, warnings] = [[] as string[], [] as unknown[]];
  const issue = async (code: string) => ({ idToken: signedBy(key, { nonce: 'n', exp: 2 ** 40 }), refreshToken: code });
  const revoke = async (token: string) => {
    revoked.push(token);
    throw new Error('unreachable');
  };
  const sessions = tokenSessions('key', {
    clock,
    logger: { warn: (fields: unknown) => void warnings.push(fields) },
    oidc: { authorizationUrl: async () => '', redeem: issue, refresh: issue, revoke },
  });
  const logIn = (code: string) => sessions.logIn({ method: 'oidc', code, verifier: 'v', nonce: 'n' }, '');
  const [first, second] = [await logIn('first'), await logIn('second')];
  for (const token of [first, first, 'forged']) sessions.logOut(token);
  t.is(sessions.find(first), undefined);
  await clock.advance(SESSION_TTL_MS);
  sessions.logOut(second);
  t.deepEqual(revoked, ['first', 'second']);
  t.deepEqual(warnings[0], { error: 'unreachable' });
});
