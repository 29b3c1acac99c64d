/** Checks the scheduling model against the examples in the Kubernetes documentation. */
import test from 'ava';
import type { Cluster, Node, Pod, PodSpec } from './objects.js';
import { NOT_SELECTED, PORT_TAKEN, TAINTED, tally, whyNot } from './placement.js';
import { ANTI_AFFINITY, EXISTING_ANTI_AFFINITY, NO_AFFINITY } from './pod-affinity.js';
import { podRequests, thousandthsOf } from './resources.js';
import { selects } from './selectors.js';
import { NO_DOMAIN, UNEVEN } from './topology-spread.js';

const aNode = (name: string, zone?: string, more: Partial<Node> = {}): Node => ({
  metadata: { name, labels: { 'kubernetes.io/hostname': name, ...(zone ? { zone } : {}) } },
  status: { allocatable: { cpu: '4', memory: '8Gi', pods: 10 } },
  ...more,
});

const aPod = (name: string, labels: Record<string, string> = {}, spec: Partial<PodSpec> = {}): Pod => ({
  metadata: { name, uid: name, namespace: 'default', labels },
  spec: { containers: [{ name: 'c' }], ...spec },
});

const on = (nodeName: string, name: string, labels: Record<string, string>, spec: Partial<PodSpec> = {}): Pod =>
  aPod(name, labels, { nodeName, ...spec });

const where = (pod: Pod, cluster: Cluster): Record<string, string> =>
  Object.fromEntries(cluster.nodes.map((node) => [node.metadata.name, whyNot(pod, node, cluster).join(', ')]));

const aCluster = (nodes: readonly Node[], ...pods: Pod[]): Cluster => ({
  nodes,
  pods,
  namespaces: [{ metadata: { name: 'default' } }, { metadata: { name: 'other', labels: { team: 'a' } } }],
});

const fourNodes = [aNode('node1', 'zoneA'), aNode('node2', 'zoneA'), aNode('node3', 'zoneB'), aNode('node4', 'zoneB')];
const foo = { foo: 'bar' };
const spreads = (topologyKey: string, more: object = {}) => ({
  topologySpreadConstraints: [
    {
      maxSkew: 1,
      topologyKey,
      whenUnsatisfiable: 'DoNotSchedule' as const,
      labelSelector: { matchLabels: foo },
      ...more,
    },
  ],
});
const three = [on('node1', 'a', foo), on('node2', 'b', foo), on('node3', 'c', foo)];

test('topology spread sends the fourth pod to the zone with one pod, as in the documentation', (t) => {
  t.deepEqual(where(aPod('new', foo, spreads('zone')), aCluster(fourNodes, ...three)), {
    node1: UNEVEN,
    node2: UNEVEN,
    node3: '',
    node4: '',
  });
  const hostname = spreads('kubernetes.io/hostname').topologySpreadConstraints;
  const both = { topologySpreadConstraints: [...spreads('zone').topologySpreadConstraints, ...hostname] };
  t.deepEqual(where(aPod('new', foo, both), aCluster(fourNodes, ...three)), {
    node1: UNEVEN,
    node2: UNEVEN,
    node3: UNEVEN,
    node4: '',
  });
});

test('topology spread honors minDomains and nodeAffinityPolicy, and rejects nodes without the key', (t) => {
  const cluster = aCluster([...fourNodes, aNode('node5')], ...three);
  t.is(where(aPod('new', foo, spreads('zone', { minDomains: 3 })), cluster)['node3'], UNEVEN);
  t.is(where(aPod('new', foo, spreads('zone')), cluster)['node5'], NO_DOMAIN);
  const withZoneC = aCluster([...fourNodes, aNode('node5', 'zoneC')], ...three);
  t.is(where(aPod('new', foo, spreads('zone')), withZoneC)['node3'], UNEVEN);
  const notC = {
    requiredDuringSchedulingIgnoredDuringExecution: {
      nodeSelectorTerms: [{ matchExpressions: [{ key: 'zone', operator: 'NotIn', values: ['zoneC'] }] }],
    },
  };
  const choosy = { ...spreads('zone'), affinity: { nodeAffinity: notC } };
  t.deepEqual(where(aPod('new', foo, choosy), withZoneC), {
    node1: UNEVEN,
    node2: UNEVEN,
    node3: '',
    node4: '',
    node5: NOT_SELECTED,
  });
  const ignores = { ...spreads('zone', { nodeAffinityPolicy: 'Ignore' }), affinity: { nodeAffinity: notC } };
  t.is(where(aPod('new', foo, ignores), withZoneC)['node3'], UNEVEN);
});

const required = (topologyKey: string, app: string, more: object = {}) => ({
  requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey, labelSelector: { matchLabels: { app } }, ...more }],
});

test('pod affinity and anti-affinity select nodes, and the first pod of a group may go anywhere', (t) => {
  const web = aPod(
    'web',
    { app: 'web' },
    {
      affinity: { podAffinity: required('zone', 'cache'), podAntiAffinity: required('kubernetes.io/hostname', 'web') },
    },
  );
  const cluster = aCluster(fourNodes, on('node1', 'cache', { app: 'cache' }), on('node2', 'w', { app: 'web' }));
  t.deepEqual(where(web, cluster), { node1: '', node2: ANTI_AFFINITY, node3: NO_AFFINITY, node4: NO_AFFINITY });
  const first = aPod('cache', { app: 'cache' }, { affinity: { podAffinity: required('zone', 'cache') } });
  t.deepEqual(new Set(Object.values(where(first, aCluster(fourNodes)))), new Set(['']));
  const another = aPod('other', { app: 'other' }, { affinity: { podAffinity: required('zone', 'cache') } });
  t.deepEqual(new Set(Object.values(where(another, aCluster(fourNodes)))), new Set([NO_AFFINITY]));
});

test("an existing pod's anti-affinity applies in its own namespace, or in those it lists or selects", (t) => {
  const minds = (more: object) =>
    on('node1', 'loner', { app: 'loner' }, { affinity: { podAntiAffinity: required('zone', 'web', more) } });
  const web = aPod('web', { app: 'web' });
  const elsewhere = { ...web, metadata: { ...web.metadata, namespace: 'other' } };
  const answer = (pod: Pod, more: object) => whyNot(pod, fourNodes[0]!, aCluster(fourNodes, minds(more)))[0];
  t.is(answer(web, {}), EXISTING_ANTI_AFFINITY);
  t.is(answer(elsewhere, {}), undefined);
  t.is(answer(elsewhere, { namespaces: ['other'] }), EXISTING_ANTI_AFFINITY);
  t.is(answer(web, { namespaces: ['other'] }), undefined);
  t.is(answer(elsewhere, { namespaceSelector: { matchLabels: { team: 'a' } } }), EXISTING_ANTI_AFFINITY);
  t.is(answer(web, { namespaceSelector: {} }), EXISTING_ANTI_AFFINITY);
  t.is(answer(web, { matchLabelKeys: ['app'] }), undefined, "matchLabelKeys adds the existing pod's own value, loner");
});

test("a pod's request is the peak of its containers, sidecars and init containers, plus overhead", (t) => {
  const asks = (cpu: string, restartPolicy?: string) => ({
    name: 'c',
    resources: { requests: { cpu } },
    ...(restartPolicy ? { restartPolicy } : {}),
  });
  const cpu = (spec: Partial<PodSpec>) => Number(podRequests(aPod('p', {}, spec)).get('cpu'));
  t.is(cpu({ containers: [asks('1'), asks('500m')] }), 1500);
  t.is(cpu({ containers: [asks('1')], initContainers: [asks('3'), asks('2')] }), 3000);
  t.is(cpu({ containers: [asks('1')], initContainers: [asks('1', 'Always'), asks('3')] }), 4000);
  t.is(
    cpu({ containers: [asks('1')], initContainers: [asks('3'), asks('1', 'Always')], overhead: { cpu: '1' } }),
    4000,
  );
  t.is(cpu({ containers: [asks('1')], resources: { requests: { cpu: '2' } }, overhead: { cpu: '1' } }), 3000);
  t.deepEqual([thousandthsOf('1.5Gi'), thousandthsOf('250m')], [1_610_612_736_000n, 250n]);
});

test('Gt matches only decimal integers, and an inherited object property is not a label', (t) => {
  const more = (value: string) => selectsNode([{ key: 'size', operator: 'Gt', values: ['4'] }], { size: value });
  t.deepEqual(['5', '4', '1e3', '0x10', '', '5.5'].map(more), [true, false, false, false, false, false]);
  t.false(selects({ matchExpressions: [{ key: 'constructor', operator: 'Exists' }] }, {}));
});

function selectsNode(matchExpressions: { key: string; operator: string; values: string[] }[], labels: object): boolean {
  const node = { ...aNode('n'), metadata: { name: 'n', labels: { ...labels } } };
  const nodeAffinity = {
    requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions }] },
  };
  return whyNot(aPod('p', {}, { affinity: { nodeAffinity } }), node, aCluster([node])).length === 0;
}

test('each node is counted under the reasons of the first rule that rejects it', (t) => {
  const tainted = aNode('n1', 'a', { spec: { taints: [{ key: 'k', effect: 'NoSchedule' }] } });
  const ports = [{ containerPort: 80, hostPort: 80 }];
  const taken = on('n2', 'p', {}, { containers: [{ name: 'c', ports }] });
  const wants = aPod(
    'new',
    {},
    { containers: [{ name: 'c', ports, resources: { requests: { cpu: '9', memory: '9Gi' } } }] },
  );
  const cluster = aCluster([tainted, aNode('n2'), aNode('n3')], taken);
  t.deepEqual(Object.fromEntries(tally(wants, cluster)), {
    [TAINTED]: 1,
    [PORT_TAKEN]: 1,
    'Insufficient cpu': 1,
    'Insufficient memory': 1,
  });
});
