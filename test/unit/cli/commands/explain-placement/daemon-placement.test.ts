import test from 'ava';
import { daemonPlacement } from '../../../../../cli/commands/explain-placement/daemon-placement.js';
import { daemonLines } from '../../../../../cli/commands/explain-placement/daemon-view.js';

const aSet = (spec: object): any => ({
  metadata: { name: 'logs', namespace: 'shop', uid: 'u' },
  spec: { template: { spec: { containers: [], ...spec } } },
});

const aNode = (name: string, labels: object, ...taints: object[]): any => ({
  metadata: { name, labels: { disk: 'ssd', ...labels }, creationTimestamp: '2026-01-01T00:00:00Z' },
  spec: { taints },
});

const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'DaemonSet', name: 'logs', uid: 'u', controller: true }];
const only = (node: string) => {
  const nodeSelectorTerms = [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: [node] }] }];
  return { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } };
};
const aPod = (name: string, spec: object, status: object = {}): any => ({
  metadata: { name, namespace: 'shop', uid: name, ownerReferences, creationTimestamp: '2026-01-01T00:00:00Z' },
  spec: { containers: [], ...spec },
  status,
});

const gpu = { key: 'gpu', value: 'yes', effect: 'NoSchedule' };
const nodes = [
  aNode('n1', {}),
  aNode('n2', {}),
  aNode('n3', {}),
  aNode('n4', {}, gpu),
  aNode('n5', {}, gpu),
  aNode('n6', { disk: 'hdd' }, gpu),
  aNode('n7', { disk: 'hdd' }, { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' }),
];
const conditions = [{ type: 'PodScheduled', status: 'False', message: '0/7 nodes are available: 1 Insufficient cpu.' }];
const pods = [
  aPod('logs-a', { nodeName: 'n1' }),
  aPod('logs-b', { affinity: only('n2') }, { conditions }),
  aPod('logs-c', { nodeName: 'n5' }),
  { ...aPod('stranger', { nodeName: 'n3' }), metadata: { name: 'stranger', namespace: 'shop' } },
];

test('each node that a DaemonSet skips is listed with everything it would need', (t) => {
  const shown = daemonPlacement(aSet({ nodeSelector: { disk: 'ssd' } }), nodes, pods);
  t.deepEqual(shown, {
    daemonSet: 'shop/logs',
    nodes: 7,
    wanted: 3,
    served: 1,
    lacking: ['n3'],
    waiting: [{ pod: 'logs-b', node: 'n2', message: '0/7 nodes are available: 1 Insufficient cpu.' }],
    staying: ['n5'],
    skipped: [
      { hurdles: [{ kind: 'taint', what: 'gpu=yes:NoSchedule' }], nodes: 2, names: ['n4', 'n5'] },
      { hurdles: [{ kind: 'label', what: 'disk=ssd' }], nodes: 1, names: ['n7'] },
      {
        hurdles: [
          { kind: 'taint', what: 'gpu=yes:NoSchedule' },
          { kind: 'label', what: 'disk=ssd' },
        ],
        nodes: 1,
        names: ['n6'],
      },
    ],
  });
  const lines = daemonLines(shown).join('\n');
  t.regex(lines, /running on 1 of 3 eligible nodes; the cluster has 7\n/);
  t.regex(lines, /\n {2}logs-b +n2 +0\/7 nodes are available/);
  t.regex(lines, /\n {2}1 +n6 +no taint gpu=yes:NoSchedule \(or a toleration\) \+ labels that match disk=ssd$/);
});

test('a DaemonSet that is on every node has nothing to explain', (t) => {
  const shown = daemonPlacement(aSet({}), nodes.slice(0, 1), pods.slice(0, 1));
  t.deepEqual(daemonLines(shown), [
    'DaemonSet:    shop/logs',
    'Status:       running on 1 of 1 eligible nodes; the cluster has 1',
  ]);
});
