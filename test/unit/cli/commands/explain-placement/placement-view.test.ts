import test from 'ava';
import { amountText, requestsText } from '../../../../../schemas/placement/amounts.js';
import { placementLines } from '../../../../../cli/commands/explain-placement/placement-view.js';
import { remedyRows } from '../../../../../schemas/placement/remedies.js';

const shown = (more: any): any => ({
  pod: 'shop/web-0',
  uid: 'u',
  standing: 'waiting',
  schedulerName: 'default-scheduler',
  priority: 0,
  asks: { cpu: 500, memory: 2 ** 30 },
  identity: { namespace: 'shop', labels: {} },
  profiles: ['default-scheduler'],
  weights: { TaintToleration: 3, NodeResourcesFit: 1 },
  ...more,
});

const nothing = { nodes: 0, fitting: 0, best: [], reasons: [], obstacles: [], pools: [], silentNodes: 0 };

test('quantities are formatted with their usual units', (t) => {
  t.is(amountText('cpu', 500), '500m');
  t.is(amountText('cpu', 8000), '8');
  t.is(amountText('memory', 1.5 * 2 ** 30), '1.5Gi');
  t.is(amountText('example.com/gpu', 2), '2');
  t.is(amountText('pods', 1), '1');
  t.is(requestsText({ cpu: 0, memory: 2 ** 20 }), 'memory 1Mi');
  t.is(requestsText({ cpu: 0 }), 'nothing');
});

test('a remedy lists everything a node would need, with the shortfall on the closest node', (t) => {
  const hurdles = [
    { kind: 'taint', what: 'gpu=yes:NoSchedule' },
    { kind: 'label', what: 'disk=ssd' },
    { kind: 'resource', what: 'cpu' },
    { kind: 'resource', what: 'memory' },
  ] as const;
  const lacking = { cpu: 250, memory: 2 ** 29 };
  t.deepEqual(remedyRows([{ hurdles, nodes: 5, names: ['a', 'b', 'c'], lacking }]), [
    [
      '5',
      'a, b, c, …',
      'no taint gpu=yes:NoSchedule (or a toleration) + labels that match disk=ssd + 250m more cpu, 512Mi more memory (on the first node; the others may need more)',
    ],
  ]);
});

test('plugins whose scores differ get a column with their weight, and the others share one line', (t) => {
  const best = [
    { node: 'n1', total: 390, parts: { TaintToleration: 300, NodeResourcesFit: 90 } },
    { node: 'n2', total: 350, parts: { TaintToleration: 300, NodeResourcesFit: 50 } },
  ];
  const now = {
    ...nothing,
    nodes: 2,
    fitting: 2,
    best,
    pools: [{ pool: 'pool-1', nodes: 2, said: 'offers', offers: 2 }],
  };
  const lines = placementLines(shown({ standing: 'bound', node: 'n2', now })).join('\n');
  t.regex(lines, /Auction now, as if the pod were not scheduled: 2 nodes in 1 pool, 2 would accept it\./);
  t.regex(lines, /NODE +TOTAL +NodeResourcesFit×1\n +n1 +390\.0 +90\.0\n +n2 \(current\) +350\.0 +50\.0/);
  t.regex(lines, /equal on all nodes: TaintToleration×3 300\.0/);
});

test('nodes whose bidder does not respond are distinguished from nodes that decline', (t) => {
  const pools = [
    { pool: 'pool-1', nodes: 3, said: 'declines', offers: 0, reasons: { 'Insufficient cpu': 3 } },
    { pool: 'pool-2', nodes: 2, said: 'silent', offers: 0 },
  ];
  const lines = placementLines(shown({ now: { ...nothing, nodes: 3, silentNodes: 2, pools } })).join('\n');
  t.regex(lines, /3 nodes in 2 pools, none would accept it, and 2 others cannot be queried now\./);
  t.regex(lines, /pool-2 +2 +\? +- +no response: the bidder of this pool is starting or has no host/);
});

test('for a pod pinned to one node, no remedy is suggested for other nodes', (t) => {
  const others = [{ kind: 'label', what: 'metadata.name In [n1]' }];
  const obstacles = [
    { hurdles: [{ kind: 'resource', what: 'cpu' }], nodes: 1, names: ['n1'], lacking: { cpu: 250 } },
    { hurdles: others, nodes: 6, names: ['n2', 'n3', 'n4'] },
  ];
  const reasons = [{ reason: 'Insufficient cpu', nodes: 1, names: ['n1'] }];
  const lines = placementLines(shown({ now: { ...nothing, nodes: 7, reasons, obstacles } })).join('\n');
  t.regex(lines, /\n {2}1 +n1 +250m more cpu\nThe pod is pinned to one node: metadata\.name In \[n1\]\.$/);
});

test('a cluster without nodes, a gated pod and an unknown scheduler each get a clear message', (t) => {
  t.true(placementLines(shown({ now: nothing })).includes('The cluster has no nodes.'));
  t.regex(
    placementLines(shown({ standing: 'gated' })).join('\n'),
    /not scheduled until its spec\.schedulingGates are removed/,
  );
  t.regex(
    placementLines(shown({ standing: 'foreign', schedulerName: 'mine' })).join('\n'),
    /no profile serves schedulerName "mine" in this cluster.*Profiles: default-scheduler/,
  );
});

test('an assigned but unbound pod is shown as waiting for its volumes or devices', (t) => {
  const held = { at: 'now', pods: 1, pools: 1, asked: [], awarded: 1, node: 'n1' };
  const standing = (more: object) => placementLines(shown(more)).find((line) => line.startsWith('Status:'));
  t.is(
    standing({ held }),
    'Status:       assigned to n1, but waiting for its volumes or devices: see the events of its claims',
  );
  t.is(standing({}), 'Status:       pending: no scheduling attempt yet');
  t.is(standing({ held, message: 'no room' }), 'Status:       pending: no room');
});
