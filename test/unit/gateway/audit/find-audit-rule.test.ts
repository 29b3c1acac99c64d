import test from 'ava';
import { type AuditAttributes, findAuditRule } from '../../../../gateway/audit/find-audit-rule.js';
import { parseAuditPolicy } from '../../../../schemas/audit/read-audit-policy.js';

const JANE = { name: 'jane', groups: ['dev', 'system:authenticated'] };
const asked = (resource: string, more: Partial<AuditAttributes> = {}): AuditAttributes => {
  const [name = '', subresource] = resource.split('/');
  const place = { namespace: 'shop', name: 'web' };
  return { verb: 'get', group: '', version: 'v1', resource: name, subresource, ...place, ...more };
};
const path = (text: string): AuditAttributes => asked('', { path: text, namespace: undefined, name: undefined });

const matches = (rule: object, request: AuditAttributes, user: typeof JANE | 'nobody' = JANE) => {
  const policy = parseAuditPolicy({
    apiVersion: 'audit.k8s.io/v1',
    kind: 'Policy',
    rules: [{ level: 'Request', ...rule }],
  });
  return findAuditRule(policy, user === 'nobody' ? undefined : user, request) !== undefined;
};
const core = (resources: string[], resourceNames: string[] = []) => ({
  resources: [{ group: '', resources, resourceNames }],
});

const cases: readonly (readonly [object, AuditAttributes, boolean])[] = [
  [{}, asked('pods'), true],
  [{}, path('/healthz'), true],
  [core(['pods']), asked('pods'), true],
  [core(['pods']), asked('pods/log'), false],
  [core(['pods/log']), asked('pods/log'), true],
  [core(['pods/*']), asked('pods/log'), true],
  [core(['pods/*']), asked('pods'), true],
  [core(['*/scale']), asked('deployments/scale'), true],
  [core(['*/scale']), asked('deployments/status'), false],
  [core(['*']), asked('pods/log'), true],
  [core([]), asked('pods/log'), true],
  [core([]), asked('deployments', { group: 'apps' }), false],
  [{ resources: [{ group: '*' }] }, asked('deployments', { group: 'apps' }), true],
  [core(['pods'], ['web']), asked('pods'), true],
  [core(['pods'], ['db']), asked('pods'), false],
  [core(['pods']), path('/healthz'), false],
  [{ namespaces: ['shop'] }, asked('pods'), true],
  [{ namespaces: [''] }, asked('pods'), false],
  [{ namespaces: [''] }, asked('nodes', { namespace: undefined }), true],
  [{ verbs: ['list'] }, asked('pods'), false],
  [{ users: ['jane'] }, asked('pods'), true],
  [{ users: ['joe'] }, asked('pods'), false],
  [{ userGroups: ['ops', 'dev'] }, asked('pods'), true],
  [{ userGroups: ['ops'] }, asked('pods'), false],
  [{ nonResourceURLs: ['/healthz*'] }, path('/healthz/ping'), true],
  [{ nonResourceURLs: ['/healthz'] }, path('/healthz/ping'), false],
  [{ nonResourceURLs: ['*'] }, path('/version'), true],
  [{ nonResourceURLs: ['*'] }, asked('pods'), false],
];

for (const [rule, request, expected] of cases)
  test(`${JSON.stringify(rule)} ${expected ? 'matches' : 'leaves'} ${JSON.stringify(request)}`, (t) => {
    t.is(matches(rule, request), expected);
  });

test('an unauthenticated request does not match rules for users or groups', (t) => {
  t.false(matches({ users: ['jane'] }, asked('pods'), 'nobody'));
  t.false(matches({ userGroups: ['dev'] }, asked('pods'), 'nobody'));
  t.true(matches({}, asked('pods'), 'nobody'));
});

test('the first matching rule applies', (t) => {
  const rules = [{ level: 'None', verbs: ['get'] }, { level: 'Metadata' }];
  const policy = parseAuditPolicy({ apiVersion: 'audit.k8s.io/v1', kind: 'Policy', rules });
  t.is(findAuditRule(policy, JANE, asked('pods'))?.level, 'None');
  t.is(findAuditRule(policy, JANE, asked('pods', { verb: 'list' }))?.level, 'Metadata');
});
