/** Kubernetes' default priority levels and flow schemas, which are created at bootstrap. */
import type { FlowResourceRule, FlowRule, FlowSubject } from './flow-rule.js';
import type { LevelSpec } from './level-spec.js';

const ALL = ['*'];
const EVERYONE = ['system:unauthenticated', 'system:authenticated'];
const DISTINGUISHERS = { user: 'ByUser', namespace: 'ByNamespace' } as const;

/** Shares and lendable percent; for levels that queue, also queues and hand size. */
const LEVELS: Readonly<Record<string, readonly [number, number, number?, number?]>> = {
  'catch-all': [5, 0],
  system: [30, 33, 64, 6],
  'node-high': [40, 25, 64, 6],
  'leader-election': [10, 0, 16, 4],
  'workload-high': [40, 50, 128, 6],
  'workload-low': [100, 90, 128, 6],
  'global-default': [20, 50, 128, 6],
};
const QUEUE_LENGTH_LIMIT = 50;

/** Objects on which this annotation is `true` are updated to the running version's default spec. */
export const AUTO_UPDATE = 'apf.kubernetes.io/autoupdate-spec';

const metadata = (name: string) => ({ name, annotations: { [AUTO_UPDATE]: 'true' } });

function level(name: string, spec: LevelSpec) {
  const apiVersion = 'flowcontrol.apiserver.k8s.io/v1';
  return { apiVersion, kind: 'PriorityLevelConfiguration', metadata: metadata(name), spec };
}

function limitedLevel(name: string) {
  const [nominalConcurrencyShares, lendablePercent, queues, handSize] = LEVELS[name]!;
  const queuing = { queues, handSize, queueLengthLimit: QUEUE_LENGTH_LIMIT };
  const limitResponse = queues === undefined ? { type: 'Reject' } : { type: 'Queue', queuing };
  return level(name, { type: 'Limited', limited: { nominalConcurrencyShares, lendablePercent, limitResponse } });
}

const groups = (...names: readonly string[]) => names.map((name) => ({ kind: 'Group', group: { name } }));
const user = (name: string) => ({ kind: 'User', user: { name } });
const SYSTEM_ACCOUNTS = { kind: 'ServiceAccount', serviceAccount: { name: '*', namespace: 'kube-system' } };

const resources = (
  verbs: readonly string[],
  group: string,
  names: readonly string[],
  clusterScope = false,
): FlowResourceRule => ({
  verbs,
  apiGroups: [group],
  resources: names,
  ...(clusterScope ? { clusterScope } : {}),
  namespaces: ALL,
});

type Rules = Omit<FlowRule, 'subjects'>;

const allRules: Rules = {
  resourceRules: [resources(ALL, '*', ALL, true)],
  nonResourceRules: [{ verbs: ALL, nonResourceURLs: ALL }],
};

function schema(
  name: string,
  levelName: string,
  matchingPrecedence: number,
  by: keyof typeof DISTINGUISHERS | undefined,
  subjects: readonly FlowSubject[],
  rules: Rules = allRules,
) {
  const distinguisher = by ? { distinguisherMethod: { type: DISTINGUISHERS[by] } } : {};
  return {
    apiVersion: 'flowcontrol.apiserver.k8s.io/v1',
    kind: 'FlowSchema',
    metadata: metadata(name),
    spec: {
      priorityLevelConfiguration: { name: levelName },
      matchingPrecedence,
      ...distinguisher,
      rules: [{ subjects, ...rules }],
    },
  };
}

/** Every request must match a level, so the specs of these cannot be changed. */
export const MANDATORY_LEVELS = [
  limitedLevel('catch-all'),
  level('exempt', { type: 'Exempt', exempt: { nominalConcurrencyShares: 0, lendablePercent: 0 } }),
];

export const MANDATORY_SCHEMAS = [
  schema('exempt', 'exempt', 1, undefined, groups('system:masters')),
  schema('catch-all', 'catch-all', 10_000, 'user', groups(...EVERYONE)),
];

const PROBES = { nonResourceRules: [{ verbs: ['get'], nonResourceURLs: ['/healthz', '/readyz', '/livez'] }] };
const LEADERS = [user('system:kube-controller-manager'), user('system:kube-scheduler'), SYSTEM_ACCOUNTS];
const ELECTIONS = { resourceRules: [resources(['get', 'create', 'update'], 'coordination.k8s.io', ['leases'])] };
const NODE_HEALTH = {
  resourceRules: [
    resources(ALL, '', ['nodes', 'nodes/status'], true),
    resources(ALL, 'coordination.k8s.io', ['leases']),
  ],
};

export const flowControlObjects = [
  ...MANDATORY_LEVELS,
  ...Object.keys(LEVELS)
    .filter((name) => name !== 'catch-all')
    .map(limitedLevel),
  ...MANDATORY_SCHEMAS,
  schema('probes', 'exempt', 2, undefined, groups(...EVERYONE), PROBES),
  schema('system-leader-election', 'leader-election', 100, 'user', LEADERS, ELECTIONS),
  schema('system-node-high', 'node-high', 400, 'user', groups('system:nodes'), NODE_HEALTH),
  schema('system-nodes', 'system', 500, 'user', groups('system:nodes')),
  schema('kube-controller-manager', 'workload-high', 800, 'namespace', [user('system:kube-controller-manager')]),
  schema('kube-scheduler', 'workload-high', 800, 'namespace', [user('system:kube-scheduler')]),
  schema('kube-system-service-accounts', 'workload-high', 900, 'namespace', [SYSTEM_ACCOUNTS]),
  schema('service-accounts', 'workload-low', 9_000, 'user', groups('system:serviceaccounts')),
  schema('global-default', 'global-default', 9_900, 'user', groups(...EVERYONE)),
];
