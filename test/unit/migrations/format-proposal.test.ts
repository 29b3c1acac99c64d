import test from 'ava';
import { mergeAccessReports } from '../../../migrations/readers/schemas/access-report.js';
import { formatProposal } from '../../../migrations/steps/format-proposal.js';

const CI = 'system:serviceaccount:shop:ci';
const denied = (who: string, what: string, why = 'no role allows it') => ({ who, what, why, count: 1, last: '' });
const itemsOf = (...denials: ReturnType<typeof denied>[]) => JSON.parse(formatProposal(denials)).items;

test('each user gets a role per namespace, with only the requests that no role allowed', (t) => {
  const items = itemsOf(
    denied(CI, 'list pods in shop'),
    denied(CI, 'patch deployments.apps/scale in shop'),
    denied(CI, 'create pods in shop', 'exceeded quota: none'),
    denied('jane', 'list nodes'),
    denied('jane', 'get /metrics'),
  );
  t.like(items, [
    { kind: 'Role', metadata: { namespace: 'shop' } },
    { kind: 'RoleBinding', subjects: [{ kind: 'ServiceAccount', namespace: 'shop', name: 'ci' }] },
    { kind: 'ClusterRole' },
    { kind: 'ClusterRoleBinding', subjects: [{ kind: 'User', name: 'jane' }] },
  ]);
  t.deepEqual(items[0].rules, [
    { apiGroups: [''], resources: ['pods'], verbs: ['list'] },
    { apiGroups: ['apps'], resources: ['deployments/scale'], verbs: ['patch'] },
  ]);
  t.deepEqual(items[2].rules.at(-1), { nonResourceURLs: ['/metrics'], verbs: ['get'] });
  t.is(items[1].roleRef.name, items[0].metadata.name);
});

test('a request whose words are wildcards is not proposed', (t) => {
  t.deepEqual(itemsOf(...['get *', '* pods', 'get pods.*', 'get /*'].map((what) => denied(CI, what))), []);
});

test('no role is proposed for a node, or for a verb that would let a user become anyone', (t) => {
  const roles = 'clusterroles.rbac.authorization.k8s.io';
  const escalations = ['impersonate users', `bind ${roles}`, `escalate ${roles}`].map((what) => denied(CI, what));
  t.deepEqual(itemsOf(...escalations, denied('system:node:a', 'get secrets in shop')), []);
});

test('users with similar names do not share a role', (t) => {
  const [first, , second] = itemsOf(denied('a/b', 'list nodes'), denied('a%b', 'list secrets'));
  t.not(first.metadata.name, second.metadata.name);
});

test('the largest proposal fits into a Secret', (t) => {
  const what = `${'v'.repeat(20)} ${'r'.repeat(63)}.${'g'.repeat(253)}/${'s'.repeat(63)} in ${'n'.repeat(63)}`;
  const denials = Array.from({ length: 5_000 }, (_, i) => denied(`${i}`.padEnd(200, '\u0001'), what));
  t.true(Buffer.byteLength(formatProposal(denials)) < 1_048_576);
});

test('the reports of several processes are added up, and a malformed one is ignored', (t) => {
  const report = JSON.stringify({ since: '2027', dropped: 1, refusals: [denied(CI, 'list pods'), { who: 1 }] });
  const configMaps = [report, report, '{', 'null', '{"refusals":[null]}'].map((text) => ({ data: { report: text } }));
  t.deepEqual(mergeAccessReports([...configMaps, {}] as never), {
    since: '2027',
    dropped: 2,
    refusals: [{ ...denied(CI, 'list pods'), count: 2 }],
  });
});
