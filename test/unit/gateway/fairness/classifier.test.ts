import test from 'ava';
import type { AccessAttributes } from '../../../../gateway/access/authorizer.js';
import { accountGroups, authenticated, type User } from '../../../../gateway/access/user.js';
import { Classifier } from '../../../../gateway/fairness/classifier.js';
import { FlowCounts } from '../../../../gateway/fairness/flow-counts.js';
import type { FlowSchema } from '../../../../gateway/fairness/flow-schemas.js';
import { flowControlObjects } from '../../../../schemas/kinds/flow-control/flow-control-objects.js';

const ofKind = (kind: string) => flowControlObjects.filter((object) => object.kind === kind);
const defaults = ofKind('FlowSchema') as readonly FlowSchema[];
const levels = ofKind('PriorityLevelConfiguration');
const classifier = (...more: readonly FlowSchema[]) => new Classifier([...defaults, ...more], levels, new FlowCounts());

const user = (name: string, ...groups: readonly string[]): User => authenticated({ name, groups });
const account = (namespace: string, name: string) =>
  user(`system:serviceaccount:${namespace}:${name}`, ...accountGroups(namespace));

const asks = (who: User, verb: string, what: string, namespace?: string): AccessAttributes => {
  const [whole = '', group = ''] = what.split('@');
  const [resource = '', subresource] = whole.split('/');
  return { user: who, verb, group, version: 'v1', resource, subresource, namespace, name: undefined };
};
const reads = (who: User, path: string): AccessAttributes => ({ ...asks(who, 'get', ''), path });

const jane = user('jane');
const node = user('system:node:n1', 'system:nodes');
const cases: readonly (readonly [AccessAttributes, schema: string, level: string])[] = [
  [asks(user('root', 'system:masters'), 'list', 'pods', 'shop'), 'exempt', 'exempt'],
  [reads(jane, '/healthz'), 'probes', 'exempt'],
  [reads(jane, '/livez/ping'), 'probes', 'exempt'],
  [reads(jane, '/metrics'), 'global-default', 'global-default'],
  [
    asks(account('kube-system', 'x'), 'update', 'leases@coordination.k8s.io', 'a'),
    'system-leader-election',
    'leader-election',
  ],
  [
    asks(account('kube-system', 'x'), 'delete', 'leases@coordination.k8s.io', 'a'),
    'kube-system-service-accounts',
    'workload-high',
  ],
  [asks(account('shop', 'x'), 'get', 'pods', 'shop'), 'service-accounts', 'workload-low'],
  [asks(node, 'patch', 'nodes/status'), 'system-node-high', 'node-high'],
  [asks(node, 'get', 'pods', 'shop'), 'system-nodes', 'system'],
  [asks(user('system:kube-scheduler'), 'list', 'pods'), 'kube-scheduler', 'workload-high'],
  [asks(jane, 'create', 'pods', 'shop'), 'global-default', 'global-default'],
  [asks({ name: 'nobody', groups: [] }, 'get', 'pods', 'shop'), 'catch-all', 'catch-all'],
];

test('requests are classified by the default FlowSchemas', (t) => {
  const all = classifier();
  for (const round of ['first', 'again'])
    for (const [asked, schema, level] of cases) {
      const flow = all.flowOf(asked);
      t.deepEqual(
        [flow.schema, flow.level],
        [schema, level],
        `${round}: ${asked.user.name} ${asked.verb} ${asked.resource}`,
      );
    }
});

const own = (name: string, rule: object, level = 'system', matchingPrecedence = 50): FlowSchema => ({
  metadata: { name, uid: `uid-${name}` },
  spec: {
    priorityLevelConfiguration: { name: level },
    matchingPrecedence,
    rules: [{ subjects: [{ kind: 'User', user: { name: '*' } }], ...rule }],
  },
});
const pods = { verbs: ['get'], apiGroups: [''], resources: ['pods'] };

test('a FlowSchema for one namespace matches no other, regardless of earlier lookups', (t) => {
  const all = classifier(own('mine', { resourceRules: [{ ...pods, namespaces: ['shop'] }] }));
  t.is(all.flowOf(asks(jane, 'get', 'pods', 'other')).schema, 'global-default');
  t.is(all.flowOf(asks(jane, 'get', 'pods', 'shop')).schema, 'mine');
  t.is(all.flowOf(asks(jane, 'get', 'pods')).schema, 'global-default');
  t.is(all.flowOf(asks(jane, 'get', 'pods/log', 'shop')).schema, 'global-default');
  t.deepEqual(all.flowOf(asks(jane, 'get', 'pods', 'shop')).headers.slice(0, 2), [
    'x-kubernetes-pf-flowschema-uid',
    'uid-mine',
  ]);
});

test('FlowSchemas of equal precedence are ordered by name, and one without a priority level is ignored', (t) => {
  const rule = { resourceRules: [{ ...pods, clusterScope: true, namespaces: ['*'] }] };
  const all = classifier(own('b', rule), own('c', rule), own('a', rule, 'no-such-level'));
  t.is(all.flowOf(asks(jane, 'get', 'pods', 'shop')).schema, 'b');
  t.is(all.flowOf(asks(jane, 'get', 'pods')).schema, 'b');
});

test('the counters of a deleted FlowSchema are dropped, and the others keep their values', (t) => {
  const counts = new FlowCounts();
  for (const schema of ['deleted', 'exempt']) counts.of(schema, 'exempt').dispatched++;
  void new Classifier(defaults, levels, counts);
  t.is(counts.of('deleted', 'exempt').dispatched, 0);
  t.is(counts.of('exempt', 'exempt').dispatched, 1);
});
