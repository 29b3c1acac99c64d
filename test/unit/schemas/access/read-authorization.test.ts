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

test('a webhook has its times and conditions', (t) => {
  const conditions = {
    matchConditionSubjectAccessReviewVersion: 'v1',
    matchConditions: [{ expression: 'request.user != "a"' }],
  };
  const [first, second] = read(webhook({ ...conditions, authorizedTTL: '1m', cacheUnauthorizedRequests: false }), RBAC);
  t.like(first, { allowedMs: 60_000, deniedMs: 0, timeoutMs: 3_000, deniesOnError: true, reviewVersion: 'v1' });
  t.like(second, RBAC);
});

const refused: readonly (readonly [string, readonly object[], RegExp])[] = [
  ['without anybody to ask', [], /^authorizers: Required value/],
  ['with roles twice', [RBAC, { ...RBAC, name: 'again' }], /^authorizers\[1\]\.type: Duplicate value: "RBAC"$/],
  ['with a name twice', [RBAC, webhook(), webhook()], /^authorizers\[2\]\.name: Duplicate value: "company"$/],
  ['with an unknown type', [{ type: 'ABAC', name: 'a' }], /^authorizers\[0\]\.type: Unsupported value: "ABAC"/],
  ['with a webhook that may take an hour', [webhook({ timeout: '1h' })], /must be > 0s and <= 30s/],
  [
    'with a webhook that says not what a failure means',
    [webhook({ failurePolicy: undefined })],
    /failurePolicy: Required value/,
  ],
  [
    'with a condition on what no request has',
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
  test(`a file ${what} is refused`, (t) => {
    t.throws(() => read(...authorizers), { message });
  });
