import test from 'ava';
import { parse } from 'yaml';
import { defaultConfiguration, defaultProfile } from '../../../../../actors/scheduler/profiles/default-profile.js';
import {
  parseSchedulerConfiguration,
  SchedulerConfigurationError,
} from '../../../../../actors/scheduler/profiles/scheduler-configuration.js';

const HEAD = 'apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n';
const read = (yaml: string) => parseSchedulerConfiguration(parse(HEAD + yaml));
const only = (yaml: string) => [...read(yaml).profiles.values()][0]!;
const problems = (yaml: string, head = HEAD): readonly string[] => {
  try {
    parseSchedulerConfiguration(parse(head + yaml));
    return [];
  } catch (error) {
    if (error instanceof SchedulerConfigurationError) return error.problems;
    throw error;
  }
};
const args = (name: string, yaml: string) => `profiles: [{pluginConfig: [{name: ${name}, args: ${yaml}}]}]`;
const ARGS = 'profiles[0].pluginConfig[0].args';

test('an empty configuration gives the default plugins, weights and backoff of Kubernetes', (t) => {
  t.deepEqual(read(''), defaultConfiguration);
  t.deepEqual(only('profiles: [{schedulerName: mine}]'), { ...defaultProfile, schedulerName: 'mine' });
  t.deepEqual(defaultProfile.scores, {
    TaintToleration: 3,
    NodeAffinity: 2,
    NodeResourcesFit: 1,
    PodTopologySpread: 2,
    InterPodAffinity: 2,
    NodeResourcesBalancedAllocation: 1,
    ImageLocality: 1,
    VolumeBinding: 1,
    DynamicResources: 2,
  });
});

test('a realistic configuration with two profiles is parsed into their overrides', (t) => {
  const { profiles, podInitialBackoffMs, podMaxBackoffMs } = read(`
leaderElection: {leaderElect: true}
clientConnection: {kubeconfig: /etc/kubernetes/scheduler.conf}
parallelism: 16
percentageOfNodesToScore: 30
podInitialBackoffSeconds: 2
podMaxBackoffSeconds: 20
profiles:
- schedulerName: default-scheduler
- schedulerName: packer
  percentageOfNodesToScore: 100
  plugins:
    score:
      disabled: [{name: NodeResourcesBalancedAllocation}, {name: PodTopologySpread}]
      enabled: [{name: NodeResourcesFit, weight: 5}, {name: ImageLocality}]
    filter: {disabled: [{name: TaintToleration}]}
    multiPoint: {disabled: [{name: DefaultPreemption}], enabled: [{name: NodeAffinity, weight: 7}]}
  pluginConfig:
  - name: NodeResourcesFit
    args:
      apiVersion: kubescheduler.config.k8s.io/v1
      kind: NodeResourcesFitArgs
      ignoredResources: [example.com/foo]
      ignoredResourceGroups: [example.org]
      scoringStrategy: {type: MostAllocated, resources: [{name: cpu, weight: 3}, {name: example.com/gpu}]}
`);
  t.deepEqual([podInitialBackoffMs, podMaxBackoffMs], [2_000, 20_000]);
  t.deepEqual(profiles.get('default-scheduler'), { ...defaultProfile, percentageOfNodesToScore: 30 });
  t.deepEqual(profiles.get('packer'), {
    ...defaultProfile,
    schedulerName: 'packer',
    filters: defaultProfile.filters.filter((name) => name !== 'TaintToleration'),
    scores: {
      TaintToleration: 3,
      NodeAffinity: 7,
      NodeResourcesFit: 5,
      InterPodAffinity: 2,
      ImageLocality: 1,
      VolumeBinding: 1,
      DynamicResources: 2,
    },
    ignoredResources: ['example.com/foo'],
    ignoredResourceGroups: ['example.org'],
    scoring: {
      type: 'MostAllocated',
      resources: [
        { name: 'cpu', weight: 3 },
        { name: 'example.com/gpu', weight: 1 },
      ],
    },
    preempts: false,
    percentageOfNodesToScore: 100,
  });
});

test('a wildcard disables all default plugins of an extension point, but not explicitly enabled ones', (t) => {
  const { scores, filters } = only(
    'profiles: [{plugins: {score: {disabled: [{name: "*"}], enabled: [{name: ImageLocality, weight: 4}]}}}]',
  );
  t.deepEqual(scores, { ImageLocality: 4 });
  t.deepEqual(filters, defaultProfile.filters);
  const all = only(`profiles: [{plugins: {multiPoint: {disabled: [{name: "*"}], enabled: [{name: SchedulingGates},
    {name: PrioritySort}, {name: DefaultBinder}, {name: NodeResourcesFit}, {name: NodePorts}, {name: NodeName}]}}}]`);
  t.deepEqual(all.scores, { NodeResourcesFit: 1 });
  t.deepEqual(all.filters, ['NodeName', 'NodePorts', 'NodeResourcesFit']);
  t.false(all.preempts);
});

test('the arguments of every configurable plugin are parsed', (t) => {
  const profile = only(`profiles:
- pluginConfig:
  - {name: NodeResourcesBalancedAllocation, args: {resources: [{name: cpu, weight: 1}, {name: memory, weight: 1}, {name: gpu}]}}
  - {name: InterPodAffinity, args: {hardPodAffinityWeight: 50, ignorePreferredTermsOfExistingPods: true}}
  - {name: DefaultPreemption, args: {minCandidateNodesPercentage: 5, minCandidateNodesAbsolute: 0}}
  - name: PodTopologySpread
    args: {defaultingType: List, defaultConstraints: [{maxSkew: 1, topologyKey: rack, whenUnsatisfiable: DoNotSchedule}]}
  - name: NodeAffinity
    args:
      addedAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms: [{matchExpressions: [{key: pool, operator: In, values: [batch]}]}]
        preferredDuringSchedulingIgnoredDuringExecution:
        - {weight: 5, preference: {matchExpressions: [{key: ssd, operator: Exists}]}}
`);
  const term = (key: string, operator: string, ...values: string[]) => ({
    matchExpressions: [{ key, operator, values }],
    matchFields: [],
  });
  t.deepEqual(profile, {
    ...defaultProfile,
    balancedResources: ['cpu', 'memory', 'gpu'],
    hardPodAffinityWeight: 50,
    ignorePreferredTermsOfExistingPods: true,
    minCandidateNodesPercentage: 5,
    minCandidateNodesAbsolute: 0,
    defaultSpread: [
      { topologyKey: 'rack', maxSkew: 1, minDomains: 1, isHard: true, honorsAffinity: true, honorsTaints: false },
    ],
    addedAffinity: {
      requiredTerms: [term('pool', 'In', 'batch')],
      preferredTerms: [{ weight: 5, term: term('ssd', 'Exists') }],
    },
  });
  const ratio = only(
    args(
      'NodeResourcesFit',
      '{scoringStrategy: {type: RequestedToCapacityRatio, requestedToCapacityRatio: {shape: [{utilization: 0, score: 0}, {utilization: 100, score: 10}]}}}',
    ),
  );
  t.deepEqual(ratio.scoring, {
    type: 'RequestedToCapacityRatio',
    resources: defaultProfile.scoring.resources,
    shape: [
      { utilization: 0, score: 0 },
      { utilization: 100, score: 10 },
    ],
  });
});

const refusals: readonly (readonly [what: string, yaml: string, ...lines: string[]])[] = [
  ['an unknown field', 'profile: []', 'strict decoding error: unknown field "profile"'],
  [
    'an unknown nested field',
    args('NodeResourcesFit', '{scoringStrategy: {type: LeastAllocated, resource: []}}'),
    `strict decoding error: unknown field "${ARGS}.scoringStrategy.resource"`,
  ],
  ['a wrong type', 'profiles: {}', 'profiles: Invalid value: {}: must be a list'],
  [
    'an unknown plugin',
    'profiles: [{plugins: {score: {enabled: [{name: Nodeaffinity}]}}}]',
    'profiles[0].plugins.score.enabled[0]: ScorePlugin "Nodeaffinity" does not exist',
  ],
  [
    'an unknown disabled plugin',
    'profiles: [{plugins: {multiPoint: {disabled: [{name: ImageLocal}]}}}]',
    'profiles[0].plugins.multiPoint.disabled[0]: plugin "ImageLocal" does not exist',
  ],
  [
    'arguments of an unknown plugin',
    args('Coscheduling', '{}'),
    'profiles[0].pluginConfig[0]: plugin "Coscheduling" does not exist',
  ],
  [
    'a plugin at an extension point that it does not implement',
    'profiles: [{plugins: {score: {enabled: [{name: NodeName}]}}}]',
    'profiles[0].plugins.score.enabled[0]: plugin "NodeName" does not extend ScorePlugin plugin',
  ],
  [
    'a duplicate plugin',
    'profiles: [{plugins: {score: {enabled: [{name: ImageLocality}, {name: ImageLocality}]}}}]',
    'profiles[0].plugins.score.enabled[1]: plugin "ImageLocality" already registered as "ScorePlugin"',
  ],
  [
    'a plugin that Kubernetes has removed',
    'profiles: [{plugins: {filter: {enabled: [{name: EBSLimits}]}}}]',
    'profiles[0].plugins.filter.enabled[0]: Invalid value: "EBSLimits": was invalid in version "kubescheduler.config.k8s.io/v1" (KubeSchedulerConfiguration is version "kubescheduler.config.k8s.io/v1")',
  ],
  [
    'a plugin that Troupe does not support',
    'profiles: [{plugins: {multiPoint: {enabled: [{name: GangScheduling}]}}}]',
    'profiles[0].plugins.multiPoint.enabled[0]: plugin "GangScheduling" is not supported',
  ],
  [
    'a negative weight',
    'profiles: [{plugins: {score: {enabled: [{name: ImageLocality, weight: -1}]}}}]',
    'profiles[0].plugins.score.enabled[0].weight: Invalid value: -1: not in valid range [1, 2147483647]',
  ],
  [
    'a fractional weight',
    'profiles: [{plugins: {score: {enabled: [{name: ImageLocality, weight: 1.5}]}}}]',
    'profiles[0].plugins.score.enabled[0].weight: Invalid value: 1.5: must be a whole number',
  ],
  [
    'two profiles with the same name',
    'profiles: [{schedulerName: a}, {schedulerName: a}]',
    'profiles[1].schedulerName: Duplicate value: "a"',
  ],
  [
    'a profile without a name among several',
    'profiles: [{schedulerName: a}, {}]',
    'profiles[1].schedulerName: Required value',
  ],
  ['extenders', 'extenders: [{urlPrefix: "http://x"}]', 'extenders: Forbidden: extenders are not supported'],
  [
    'a percentage above 100',
    'percentageOfNodesToScore: 101',
    'percentageOfNodesToScore: Invalid value: 101: not in valid range [0-100]',
  ],
  [
    'an initial backoff of 0',
    'podInitialBackoffSeconds: 0',
    'podInitialBackoffSeconds: Invalid value: 0: must be greater than 0',
  ],
  [
    'a maximum backoff below the initial backoff',
    'podInitialBackoffSeconds: 20',
    'podMaxBackoffSeconds: Invalid value: 10: must be greater than or equal to PodInitialBackoffSeconds',
  ],
  [
    'no queue sort plugin',
    'profiles: [{schedulerName: x, plugins: {queueSort: {disabled: [{name: "*"}]}}}]',
    'profiles[0].plugins: only one queue sort plugin required for profile with scheduler name "x", but got 0',
  ],
  [
    'no bind plugin',
    'profiles: [{schedulerName: x, plugins: {bind: {disabled: [{name: DefaultBinder}]}}}]',
    'profiles[0].plugins: at least one bind plugin is needed for profile with scheduler name "x"',
  ],
  [
    'disabling filters that nodes enforce anyway',
    'profiles: [{plugins: {filter: {disabled: [{name: NodeResourcesFit}, {name: NodePorts}]}}}]',
    'profiles[0].plugins.filter: NodePorts, NodeResourcesFit cannot be disabled: nodes reject pods that fail these filters',
  ],
  [
    'an unknown strategy',
    args('NodeResourcesFit', '{scoringStrategy: {type: Best}}'),
    `${ARGS}.scoringStrategy.type: Unsupported value: "Best": supported values: "LeastAllocated", "MostAllocated", "RequestedToCapacityRatio"`,
  ],
  [
    'a resource weight above 100',
    args('NodeResourcesFit', '{scoringStrategy: {type: LeastAllocated, resources: [{name: cpu, weight: 101}]}}'),
    `${ARGS}.scoringStrategy.resources[0].weight: Invalid value: 101: resource weight of cpu not in valid range (0, 100]`,
  ],
  [
    'RequestedToCapacityRatio without a shape',
    args('NodeResourcesFit', '{scoringStrategy: {type: RequestedToCapacityRatio}}'),
    `${ARGS}.scoringStrategy.requestedToCapacityRatio: Required value: must be specified when type is RequestedToCapacityRatio`,
  ],
  [
    'a shape with another strategy',
    args('NodeResourcesFit', '{scoringStrategy: {type: MostAllocated, requestedToCapacityRatio: {shape: []}}}'),
    `${ARGS}.scoringStrategy.requestedToCapacityRatio: Forbidden: must be nil when type is not RequestedToCapacityRatio`,
  ],
  [
    'an unsorted shape with a score out of range',
    args(
      'NodeResourcesFit',
      '{scoringStrategy: {type: RequestedToCapacityRatio, requestedToCapacityRatio: {shape: [{utilization: 50, score: 11}, {utilization: 50, score: 1}]}}}',
    ),
    `${ARGS}.scoringStrategy.requestedToCapacityRatio.shape[1].utilization: Invalid value: 50: values must be sorted in increasing order`,
    `${ARGS}.scoringStrategy.requestedToCapacityRatio.shape[0].score: Invalid value: 11: not in valid range [0, 10]`,
  ],
  [
    'an ignored group with a slash',
    args('NodeResourcesFit', '{ignoredResourceGroups: [a/b]}'),
    `${ARGS}.ignoredResourceGroups[0]: Invalid value: "a/b": resource group name can't contain '/'`,
  ],
  [
    'a weighted or duplicate resource in NodeResourcesBalancedAllocation',
    args('NodeResourcesBalancedAllocation', '{resources: [{name: cpu, weight: 2}, {name: cpu}]}'),
    `${ARGS}.resources[0].weight: Invalid value: 2: must be 1`,
    `${ARGS}.resources[1].name: Duplicate value: "cpu"`,
  ],
  [
    'a hardPodAffinityWeight above 100',
    args('InterPodAffinity', '{hardPodAffinityWeight: 101}'),
    `${ARGS}.hardPodAffinityWeight: Invalid value: 101: not in valid range [0, 100]`,
  ],
  [
    'invalid defaultConstraints with defaultingType System',
    args(
      'PodTopologySpread',
      '{defaultConstraints: [{maxSkew: 0, topologyKey: rack, whenUnsatisfiable: Never, labelSelector: {matchLabels: {a: b}}}]}',
    ),
    `${ARGS}.defaultConstraints[0].maxSkew: Invalid value: 0: not in valid range (0, inf)`,
    `${ARGS}.defaultConstraints[0].whenUnsatisfiable: Unsupported value: "Never": supported values: "DoNotSchedule", "ScheduleAnyway"`,
    `${ARGS}.defaultConstraints[0].labelSelector: Forbidden: constraint must not define a selector, as they deduced for each pod`,
    `${ARGS}.defaultingType: Invalid value: "System": when .defaultConstraints are not empty`,
  ],
  [
    'a bad expression in the added affinity',
    args(
      'NodeAffinity',
      '{addedAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: a, operator: Like}]}]}}}',
    ),
    `${ARGS}.addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions[0].operator: Invalid value: "Like": not a valid selector operator`,
  ],
  [
    'zero preemption candidates',
    args('DefaultPreemption', '{minCandidateNodesPercentage: 0, minCandidateNodesAbsolute: 0}'),
    `${ARGS}.minCandidateNodesPercentage: Invalid value: 0: cannot be zero at the same time as minCandidateNodesAbsolute`,
    `${ARGS}.minCandidateNodesAbsolute: Invalid value: 0: cannot be zero at the same time as minCandidateNodesPercentage`,
  ],
  [
    'arguments of another plugin',
    args('InterPodAffinity', '{kind: NodeAffinityArgs}'),
    `${ARGS}: Invalid value: "NodeAffinityArgs": has to match plugin args`,
  ],
  [
    'duplicate plugin arguments',
    'profiles: [{pluginConfig: [{name: NodeAffinity}, {name: NodeAffinity}]}]',
    'profiles[0].pluginConfig[1]: Duplicate value: "NodeAffinity"',
  ],
];

for (const [what, yaml, ...lines] of refusals) {
  test(`${what}: rejected with ${lines.length === 1 ? 'one error' : `${lines.length} errors`}`, (t) => {
    t.deepEqual(problems(yaml), lines);
  });
}

test('a missing apiVersion or kind, or an unsupported version, is rejected with a specific error', (t) => {
  t.deepEqual(problems('', 'kind: KubeSchedulerConfiguration'), ["Object 'apiVersion' is missing"]);
  t.deepEqual(problems('', ''), ["Object 'Kind' is missing"]);
  t.deepEqual(problems('', HEAD.replace('/v1', '/v1beta3')), [
    'no kind "KubeSchedulerConfiguration" is registered for version "kubescheduler.config.k8s.io/v1beta3": expected KubeSchedulerConfiguration of kubescheduler.config.k8s.io/v1',
  ]);
});
