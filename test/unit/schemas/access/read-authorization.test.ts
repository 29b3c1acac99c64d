import test from 'ava';
import { parseAuthorizationConfiguration } from '../../../../schemas/access/read-authorization.js';

const read = (...authorizers: readonly object[]) =>
  parseAuthorizationConfiguration({
    apiVersion: 'apiserver.config.k8s.io/v1',
    kind: 'AuthorizationConfiguration',
    authorizers,
  });

const webhook = (more: object = {}) => ({
  type: 'Webhook',
  name: 'company',
  webhook: {
    timeout: '3s',
    subjectAccessReviewVersion: 'v1',
    failurePolicy: 'Deny',
    connectionInfo: { type: 'KubeConfigFile', kubeConfigFile: '/etc/company.kubeconfig' },
    ...more,
  },
});
const RBAC = { type: 'RBAC', name: 'rbac' };

test('the timeout, cache TTLs and failure policy of a webhook with match conditions are parsed', (t) => {
  const conditions = {
    matchConditionSubjectAccessReviewVersion: 'v1',
    matchConditions: [{ expression: 'request.user != "a"' }],
  };
  const [first, second] = read(webhook({ ...conditions, authorizedTTL: '1m', cacheUnauthorizedRequests: false }), RBAC);
  t.like(first, { allowedMs: 60_000, deniedMs: 0, timeoutMs: 3_000, deniesOnError: true, reviewVersion: 'v1' });
  t.like(second, RBAC);
});

const refused: readonly (readonly [string, readonly object[], RegExp])[] = [
  ['without authorizers', [], /^authorizers: Required value/],
  [
    'with two RBAC authorizers',
    [RBAC, { ...RBAC, name: 'again' }],
    /^authorizers\[1\]\.type: Duplicate value: "RBAC"$/,
  ],
  [
    'with a duplicate authorizer name',
    [RBAC, webhook(), webhook()],
    /^authorizers\[2\]\.name: Duplicate value: "company"$/,
  ],
  [
    'with an unknown authorizer type',
    [{ type: 'ABAC', name: 'a' }],
    /^authorizers\[0\]\.type: Unsupported value: "ABAC"/,
  ],
  ['with a webhook timeout of one hour', [webhook({ timeout: '1h' })], /must be > 0s and <= 30s/],
  [
    'with a webhook that has no failurePolicy',
    [webhook({ failurePolicy: undefined })],
    /failurePolicy: Required value/,
  ],
  [
    'with a match condition on an undefined field',
    [
      webhook({
        matchConditionSubjectAccessReviewVersion: 'v1',
        matchConditions: [{ expression: 'request.name == "a"' }],
      }),
    ],
    /undefined field 'name'/,
  ],
];

for (const [what, authorizers, message] of refused)
  test(`a configuration ${what} is rejected`, (t) => {
    t.throws(() => read(...authorizers), { message });
  });
