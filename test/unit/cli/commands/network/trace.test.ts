import test from 'ava';
import { traceLines } from '../../../../../cli/output/network-view.js';
import { type Trace, traceConnection } from '../../../../../networking/trace/trace-connection.js';
import type { TraceFacts } from '../../../../../networking/trace/trace-facts.js';
import { faultsOf } from '../../../../../networking/trace/trace-faults.js';
import { faultCondition } from '../../../../../schemas/chaos/active-pod-faults.js';
import { formatNodeOutage, NODE_OUTAGE_ANNOTATION } from '../../../../../schemas/chaos/node-outage.js';
import { FAULT_CONDITION } from '../../../../../schemas/messages/chaos.js';
import type { Node, Pod } from '../../../../../schemas/meta/object.js';
import type { Frontend } from '../../../../../networking/services/frontends.js';
import type { NetworkStatus, ProbedEndpoint } from '../../../../../networking/services/network-status.js';

const NOW_MS = Date.UTC(2026, 0, 2);

const aPod = (name: string, ip: string, { labels = { app: 'web' }, isReady = true, ports = [] as object[] } = {}) => ({
  metadata: { name, namespace: 'shop', labels, uid: name, creationTimestamp: '2026-01-01T00:00:00Z' },
  spec: { nodeName: 'a', dnsPolicy: 'ClusterFirst', containers: [{ name: 'main', ports }] },
  status: {
    phase: 'Running',
    podIP: ip,
    podIPs: [{ ip }],
    conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False' }],
  },
});

const service = {
  metadata: { name: 'web', namespace: 'shop' },
  spec: {
    selector: { app: 'web' },
    clusterIP: '10.96.0.5',
    clusterIPs: ['10.96.0.5'],
    ports: [{ port: 80, protocol: 'TCP', targetPort: 8080 }],
  },
};

const slice = { endpoints: [{ addresses: ['10.200.0.2'], conditions: { ready: true } }], ports: [{ port: 8_080 }] };
const front: Frontend = {
  kind: 'clusterIP',
  address: '10.96.0.5',
  protocol: 'TCP',
  port: 80,
  ends: [{ address: '10.200.0.2', port: 8_080 }],
  whenEmpty: 'refuse',
};

const told = (one: Frontend | undefined, outcome: ProbedEndpoint['outcome'] = 'answers'): Partial<NetworkStatus> => ({
  pods: '10.200.0.0/22',
  fronts: one ? [{ service: 'shop/web', front: one }] : [],
  tried: (one?.ends ?? []).map((end) => ({ ...end, outcome })),
});

/** Traces a healthy setup with the changes of one case applied. */
const traced = (changes: object) =>
  traceConnection({
    client: aPod('client', '10.200.0.9', { labels: { app: 'client' } }),
    target: { name: 'web', namespace: 'shop' },
    service,
    otherNamespaces: [],
    nowMs: NOW_MS,
    slices: [slice],
    pods: [aPod('web-1', '10.200.0.2')],
    node: told(front),
    policies: { policies: [], namespaces: new Map(), ignoredAt: [] },
    ...changes,
  } as unknown as TraceFacts);

const withSpec = (spec: object) => ({ service: { ...service, spec: { ...service.spec, ...spec } } });

const withPolicies = (specs: Readonly<Record<string, object>>, ignoredAt: readonly string[] = []) => ({
  policies: {
    policies: Object.entries(specs).map(([name, spec]) => ({ metadata: { name, namespace: 'shop' }, spec })),
    namespaces: new Map([['shop', { team: 'a' }]]),
    ignoredAt,
  },
});
const ofWeb = { podSelector: { matchLabels: { app: 'web' } } };
const silentClient = { podSelector: { matchLabels: { app: 'client' } }, policyTypes: ['Egress'] };
const headless = withSpec({ clusterIP: 'None', clusterIPs: ['None'] });
const farWeb = { ...aPod('web-1', '10.200.0.2'), spec: { nodeName: 'b', containers: [] } };

const web = aPod('web-1', '10.200.0.2') as unknown as Pod;

function withFault(action: 'isolate' | 'freeze' | 'latency', description: string, pod = web) {
  const condition = faultCondition([{ id: 'a', action, description, endsAtMs: NOW_MS + 50_000 }]);
  const conditions = [{ type: FAULT_CONDITION, status: 'True', ...condition }];
  return { faults: faultsOf({ ...pod, status: { conditions } }, undefined, NOW_MS) };
}

const outage = formatNodeOutage({ action: 'cut-off', startsAtMs: NOW_MS, endsAtMs: NOW_MS + 50_000 });
const cutOffNode = { metadata: { annotations: { [NODE_OUTAGE_ANNOTATION]: outage } } } as unknown as Node;

interface Case {
  readonly title: string;
  readonly changes: object;
  readonly outcome: Trace['outcome'];
  readonly says: RegExp;
  readonly remedy?: RegExp;
}

const cases: readonly Case[] = [
  { title: 'a pod that responds', changes: {}, outcome: 'connects', says: /every pod responds/ },
  {
    title: 'an isolated pod',
    changes: { ...withFault('isolate', 'isolated'), node: told(front, 'is silent') },
    outcome: 'no answer',
    says: /a chaos fault is active: pod web-1 is isolated until 2026-01-02T00:00:50Z/,
    remedy: /^wait, or end it with troupe chaos calm -n shop$/,
  },
  {
    title: 'a frozen pod, whose kernel accepts the probe',
    changes: withFault('freeze', 'frozen'),
    outcome: 'no answer',
    says: /pod web-1 is frozen/,
    remedy: /chaos calm/,
  },
  {
    title: 'an isolated client',
    changes: withFault('isolate', 'isolated', aPod('client', '10.200.0.9') as unknown as Pod),
    outcome: 'no answer',
    says: /pod client is isolated/,
    remedy: /chaos calm/,
  },
  {
    title: 'a delayed pod',
    changes: withFault('latency', 'delayed by 5ms'),
    outcome: 'may connect',
    says: /pod web-1 is delayed by 5ms/,
    remedy: /chaos calm/,
  },
  {
    title: 'a pod on a node that a chaos fault cuts off',
    changes: { faults: faultsOf(web, cutOffNode, NOW_MS), node: told(front, 'is silent') },
    outcome: 'no answer',
    says: /node a of pod web-1 is cut off/,
    remedy: /chaos calm$/,
  },
  {
    title: 'a Service in another namespace',
    changes: { service: undefined, otherNamespaces: ['store'] },
    outcome: 'name not found',
    says: /Service web not found in namespace shop \(the pod's namespace\)/,
    remedy: /use web\.store/,
  },
  {
    title: 'a client that uses the DNS resolver of its node',
    changes: { client: { ...aPod('c', ''), spec: { nodeName: 'a', dnsPolicy: 'ClusterFirst', hostNetwork: true } } },
    outcome: 'name not found',
    says: /uses its node's DNS resolver/,
    remedy: /ClusterFirstWithHostNet/,
  },
  {
    title: 'a port that the Service does not have',
    changes: { target: { name: 'web', namespace: 'shop', port: '81' } },
    outcome: 'refused',
    says: /no port 81/,
    remedy: /its ports: 80/,
  },
  {
    title: 'a selector with a misspelt label',
    changes: { slices: [], ...withSpec({ selector: { app: 'wep' } }) },
    outcome: 'refused',
    says: /selector app=wep matches no pod/,
    remedy: /pod web-1 has app=web/,
  },
  {
    title: 'pods that are not ready',
    changes: { slices: [], pods: [aPod('web-1', '10.200.0.2', { isReady: false })] },
    outcome: 'refused',
    says: /none of the 1 selected pods is ready \(web-1: readiness probe has not passed/,
    remedy: /kubectl describe pod web-1 -n shop/,
  },
  {
    title: 'a named targetPort that no container declares',
    changes: {
      slices: [{ ...slice, ports: [] }],
      pods: [aPod('web-1', '10.200.0.2', { ports: [{ name: 'web', containerPort: 80 }] })],
      ...withSpec({ ports: [{ port: 80, protocol: 'TCP', targetPort: 'http' }] }),
    },
    outcome: 'refused',
    says: /no container has a port named http/,
    remedy: /ports are named web/,
  },
  {
    title: 'a targetPort that nothing listens on',
    changes: { node: told(front, 'refuses') },
    outcome: 'refused',
    says: /web-1 \(10\.200\.0\.2:8080\): nothing listens on that port/,
    remedy: /targetPort must be the port/,
  },
  {
    title: 'a node-local Service without local endpoints',
    changes: { node: told({ ...front, ends: [], whenEmpty: 'drop' }) },
    outcome: 'no answer',
    says: /only to pods on the client's node, and node a has none/,
    remedy: /internalTrafficPolicy: Cluster/,
  },
  {
    title: 'a node without a service network',
    changes: { node: undefined },
    outcome: 'no answer',
    says: /node a does not route Service addresses/,
    remedy: /NetworkUnavailable/,
  },
  {
    title: 'a node that leaves Services and policies to its CNI plug-in',
    changes: {
      node: undefined,
      nodeGap: 'external',
      policies: { ...withPolicies({ closed: ofWeb }).policies, delegatedAt: ['a'] },
    },
    outcome: 'may connect',
    says: /not allowed by any rule, but blocked only if the CNI plug-in of node a enforces/,
  },
  {
    title: 'a policy that is left to a CNI plug-in, although the pods respond to the node',
    changes: { policies: { ...withPolicies({ closed: ofWeb }).policies, delegatedAt: ['a'] } },
    outcome: 'may connect',
    says: /every pod responds/,
  },
  {
    title: 'a simulated node',
    changes: { node: undefined, nodeGap: 'simulated' },
    outcome: 'may connect',
    says: /node a is simulated/,
  },
  {
    title: "a policy that denies it, for a user who may not read the node's rules",
    changes: { node: undefined, nodeGap: 'forbidden', ...withPolicies({ closed: ofWeb }) },
    outcome: 'no answer',
    says: /not allowed by any rule/,
    remedy: /needs an ingress rule from client for port 8080/,
  },
  {
    title: 'a rule that the node failed to load',
    changes: { node: { ...told(undefined), problem: 'nft: no' } },
    outcome: 'no answer',
    says: /has no rule for 10\.96\.0\.5:80: nft: no/,
    remedy: /retries within 30 seconds/,
  },
  {
    title: 'a policy that drops traffic to a port that nothing listens on',
    changes: { ...withPolicies({ deny: ofWeb }), node: told(front, 'refuses') },
    outcome: 'no answer',
    says: /^to web-1 \(10\.200\.0\.2:8080\): not allowed by any rule$/,
    remedy: /an ingress rule from client for port 8080\/TCP/,
  },
  {
    title: 'an egress policy that allows only the address and port of the Service',
    changes: withPolicies({
      out: { ...silentClient, egress: [{ to: [{ ipBlock: { cidr: '10.96.0.0/12' } }] }, { ports: [{ port: 80 }] }] },
    }),
    outcome: 'no answer',
    says: /not allowed by any rule/,
    remedy: /an egress rule to the pods \(not to the Service's address\) for port 8080\/TCP/,
  },
  {
    title: 'a policy on a node that does not enforce policies',
    changes: withPolicies({ deny: ofWeb }, ['a']),
    outcome: 'connects',
    says: /every pod responds/,
  },
  {
    title: 'an isolated pod that connects to itself',
    changes: { ...withPolicies({ deny: ofWeb }), client: aPod('web-1', '10.200.0.2') },
    outcome: 'connects',
    says: /every pod responds/,
  },
  {
    title: 'a client with all egress denied that connects to the API on its own node',
    changes: {
      ...withPolicies({ silentclient: silentClient }),
      node: told({ ...front, ends: [{ address: '10.200.0.1', port: 6_443 }] }),
    },
    outcome: 'connects',
    says: /every pod responds/,
  },
  {
    title: 'a pod on another node that allows the client but not the node of the client',
    changes: {
      ...withPolicies({ web: { ...ofWeb, ingress: [{ from: [{ podSelector: {} }] }] } }),
      pods: [farWeb],
      node: told(front, 'is silent'),
    },
    outcome: 'may connect',
    says: /do not respond to this node's probe, which their policies may block/,
  },
  {
    title: 'a headless Service whose pods deny all ingress',
    changes: { ...withPolicies({ deny: ofWeb }), ...headless },
    outcome: 'no answer',
    says: /web-1 \(10\.200\.0\.2:8080\): not allowed/,
    remedy: /ingress rule/,
  },
  {
    title: 'an ExternalName Service',
    changes: withSpec({ type: 'ExternalName', externalName: 'db.example.com' }),
    outcome: 'leaves the cluster',
    says: /an alias for db\.example\.com/,
  },
  {
    title: 'a headless Service',
    changes: headless,
    outcome: 'may connect',
    says: /directly to a pod's port/,
  },
];

for (const { title, changes, outcome, says, remedy } of cases)
  test(`${title}: ${outcome}`, (t) => {
    const trace = traced(changes);
    const last = trace.steps.at(-1)!;
    t.is(trace.outcome, outcome);
    t.regex(last.says, says);
    if (remedy) t.regex(last.remedy ?? '', remedy);
    else t.is(last.remedy, undefined);
  });

test('each policy rule explains its verdict, and endpoints with the same result share a step', (t) => {
  const ends = ['10.200.0.2', '10.200.0.3', '10.200.0.4'].map((address) => ({ address, port: 8_080 }));
  const canary = { labels: { app: 'web', track: 'canary' }, ports: [{ name: 'http', containerPort: 8_080 }] };
  const trace = traced({
    node: told({ ...front, ends }),
    pods: [aPod('web-1', '10.200.0.2'), aPod('web-2', '10.200.0.3'), aPod('web-3', '10.200.0.4', canary)],
    ...withPolicies({
      deny: { podSelector: {} },
      web: {
        ...ofWeb,
        ingress: [
          { from: [ofWeb, { ipBlock: { cidr: '10.0.0.0/8', except: ['10.200.0.0/24'] } }] },
          { from: [{ namespaceSelector: { matchLabels: { team: 'a' } } }], ports: [{ port: 'http' }] },
        ],
      },
    }),
  });
  const first = [
    '           · shop/deny has no ingress rule, so it allows nothing',
    '           · shop/web ingress[0]: client does not match pods with app=web in namespace shop or 10.0.0.0/8 except 10.200.0.0/24',
  ];
  t.deepEqual(traceLines(trace).slice(3), [
    '✗ ingress  to web-1 (10.200.0.2:8080), web-2 (10.200.0.3:8080): not allowed by any rule',
    ...first,
    '           · shop/web ingress[1]: applies to http/TCP, not to 8080/TCP',
    '           → one of these policies, or a new one, needs an ingress rule from client for port 8080/TCP',
    '✓ ingress  to web-3 (10.200.0.4:8080): allowed by a rule',
    ...first,
    '           · shop/web ingress[1]: allows it (pods in namespaces with team=a; http/TCP)',
    "✓ answer   every pod responds to the node's probe",
    'The connection may succeed.',
  ]);
});
