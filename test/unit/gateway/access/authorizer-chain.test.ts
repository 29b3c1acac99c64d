import test from 'ava';
import type { AccessAttributes, AccessDecision, Authorizer } from '../../../../gateway/access/authorizer.js';
import { AuthorizerChain } from '../../../../gateway/access/authorizer-chain.js';
import { WebhookAuthorizer } from '../../../../gateway/access/webhook-authorizer.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { parseAuthorizationConfiguration } from '../../../../schemas/access/read-authorization.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const asked = (name: string, groups: readonly string[] = []): AccessAttributes => ({
  user: { name, groups },
  verb: 'get',
  group: '',
  version: 'v1',
  resource: 'pods',
  subresource: undefined,
  namespace: 'shop',
  name: 'web',
});
const saying = (decision: AccessDecision | Promise<AccessDecision>): Authorizer => ({
  authorize: () => decision,
  rulesFor: () => ({ resourceRules: [], nonResourceRules: [], incomplete: false }),
});
const silent = (reason: string) => ({ allowed: false, reason });
const ALLOWED = { allowed: true, reason: 'by the last' };

const cases: readonly (readonly [string, readonly (AccessDecision | Promise<AccessDecision>)[], AccessDecision])[] = [
  ['the first authorizer that allows a request decides', [silent('a'), ALLOWED], ALLOWED],
  [
    'an explicit denial stops the chain',
    [{ ...silent('never'), isFinal: true }, ALLOWED],
    { ...silent('never'), isFinal: true },
  ],
  [
    'a request that no authorizer allows is denied with all reasons',
    [silent('a'), silent(''), silent('b')],
    silent('a\nb'),
  ],
  ['asynchronous authorizers are awaited', [Promise.resolve(silent('a')), Promise.resolve(ALLOWED)], ALLOWED],
];

for (const [title, answers, expected] of cases)
  test(title, async (t) => {
    t.deepEqual(await new AuthorizerChain(answers.map(saying)).authorize(asked('jane')), expected);
  });

test('system:masters bypasses the chain', (t) => {
  const chain = new AuthorizerChain([saying({ ...silent('never'), isFinal: true })]);
  t.like(chain.authorize(asked('root', ['system:masters'])), { allowed: true });
});

function aWebhook(failurePolicy: string, post: (review: object) => Promise<unknown>) {
  const webhook = {
    timeout: '3s',
    subjectAccessReviewVersion: 'v1',
    failurePolicy,
    authorizedTTL: '1m',
    connectionInfo: { type: 'KubeConfigFile', kubeConfigFile: '/none' },
    matchConditionSubjectAccessReviewVersion: 'v1',
    matchConditions: [
      { expression: 'request.user != "robot"' },
      { expression: 'request.resourceAttributes.name != ""' },
    ],
  };
  const authorizers = [{ type: 'Webhook', name: 'company', webhook }];
  const kind = 'AuthorizationConfiguration';
  const [rules] = parseAuthorizationConfiguration({ apiVersion: 'apiserver.config.k8s.io/v1', kind, authorizers });
  if (rules?.type !== 'Webhook') throw new Error('no webhook');
  const clock = new ManualClock();
  return { clock, authorizer: new WebhookAuthorizer(rules, post, clock, silentLogger) };
}

test('webhook decisions are cached for the TTL, and match conditions skip the webhook', async (t) => {
  const reviews: object[] = [];
  const { clock, authorizer } = aWebhook('Deny', async (review) => {
    reviews.push(review);
    return { status: { allowed: true, reason: 'by the company' } };
  });
  t.deepEqual(await authorizer.authorize(asked('jane')), { allowed: true, reason: 'by the company' });
  await authorizer.authorize(asked('jane'));
  t.is(reviews.length, 1);
  t.like(reviews[0], {
    kind: 'SubjectAccessReview',
    spec: { user: 'jane', resourceAttributes: { namespace: 'shop', verb: 'get', resource: 'pods', name: 'web' } },
  });
  t.deepEqual(await authorizer.authorize(asked('robot')), silent(''));
  t.is(reviews.length, 1);
  await clock.advance(60_000);
  await authorizer.authorize(asked('jane'));
  t.is(reviews.length, 2);
});

test('a failing webhook denies or has no opinion, depending on its failure policy', async (t) => {
  const failing = () => Promise.reject(new Error('away'));
  t.true((await aWebhook('Deny', failing).authorizer.authorize(asked('jane'))).isFinal);
  t.falsy((await aWebhook('NoOpinion', failing).authorizer.authorize(asked('jane'))).isFinal);
  t.true((await aWebhook('Deny', async () => ({})).authorizer.authorize(asked('jane'))).isFinal);
});
