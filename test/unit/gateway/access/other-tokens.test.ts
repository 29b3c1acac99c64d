import test from 'ava';
import { StaticTokens } from '../../../../gateway/access/static-tokens.js';
import { WebhookTokens } from '../../../../gateway/access/webhook-tokens.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('a static token file maps tokens to users, supports quoted fields and rejects invalid lines', (t) => {
  const tokens = new StaticTokens('abc,jane,7,"dev,ops"\n\nxyz,"joe ""j""",\r\n');
  t.deepEqual(tokens.verify('abc'), { name: 'jane', uid: '7', groups: ['dev', 'ops', 'system:authenticated'] });
  t.deepEqual(tokens.verify('xyz'), { name: 'joe "j"', groups: ['system:authenticated'] });
  t.is(tokens.verify('abd'), undefined);
  const refused: readonly (readonly [string, RegExp])[] = [
    ['abc,jane', /^line 1: a token, a user and a uid are required$/],
    ['abc,jane,1\nabc,joe,2', /^line 2: the token also appears on another line/],
    [',jane,1', /^line 1: the token is empty$/],
    ['"abc,jane,1', /^line 1: a quote is missing/],
  ];
  for (const [text, message] of refused) t.throws(() => new StaticTokens(text), { message });
});

test('a token webhook authenticates tokens, and its responses are cached for the TTL', async (t) => {
  const clock = new ManualClock();
  const sent: unknown[] = [];
  let answer: unknown = {};
  const post = async (review: object) => {
    sent.push(review);
    if (answer instanceof Error) throw answer;
    return answer;
  };
  const tokens = new WebhookTokens({ version: 'v1beta1', cacheTtlMs: 120_000 }, post, clock, silentLogger);
  const user = { username: 'jane', uid: '7', groups: ['dev'], extra: { 'a.test/b': ['c'] } };
  answer = { status: { authenticated: true, user } };
  const jane = { name: 'jane', uid: '7', groups: ['dev', 'system:authenticated'], extra: user.extra };
  t.deepEqual(await tokens.verify('abc'), jane);
  t.deepEqual(sent, [{ kind: 'TokenReview', apiVersion: 'authentication.k8s.io/v1beta1', spec: { token: 'abc' } }]);
  answer = { status: { authenticated: false, error: 'who?' } };
  t.deepEqual(await tokens.verify('abc'), jane);
  t.is(await tokens.verify('xyz'), undefined);
  await clock.advance(120_000);
  t.is(await tokens.verify('abc'), undefined);
  t.is(sent.length, 3);
  for (answer of [new Error('it is away'), 'no review', { status: { authenticated: true, user: {} } }])
    t.is(await tokens.verify('new'), undefined);
  t.is(sent.length, 6, 'failures are not cached');
});
