import test from 'ava';
import type { AccessAttributes, AccessDecision, Authorizer } from '../../../../gateway/access/authorizer.js';
import { AuthorizerChain } from '../../../../gateway/access/authorizer-chain.js';
import { WebhookAuthorizer } from '../../../../gateway/access/webhook-authorizer.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { parseAuthorizationConfiguration } from '../../../../schemas/access/read-authorization.js';
import { ManualClock } from '../../../harness/manual-clock.js';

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
  ['the first who allows is heard', [silent('a'), ALLOWED], ALLOWED],
  [
    'who refuses for good ends it',
    [{ ...silent('never'), isFinal: true }, ALLOWED],
    { ...silent('never'), isFinal: true },
  ],
  ['nobody means no, with all reasons', [silent('a'), silent(''), silent('b')], silent('a\nb')],
  ['who takes time is waited for', [Promise.resolve(silent('a')), Promise.resolve(ALLOWED)], ALLOWED],
];

for (const [title, answers, expected] of cases)
  test(title, async (t) => {
    t.deepEqual(await new AuthorizerChain(answers.map(saying)).authorize(asked('jane')), expected);
  });

test('administrators are never asked about', (t) => {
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

test('a webhook is asked once a minute for the same, and not for whom its conditions leave out', async (t) => {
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

test('a webhook that fails refuses for good, or has no opinion, as its policy says', async (t) => {
  const failing = () => Promise.reject(new Error('away'));
  t.true((await aWebhook('Deny', failing).authorizer.authorize(asked('jane'))).isFinal);
  t.falsy((await aWebhook('NoOpinion', failing).authorizer.authorize(asked('jane'))).isFinal);
  t.true((await aWebhook('Deny', async () => ({})).authorizer.authorize(asked('jane'))).isFinal);
});
