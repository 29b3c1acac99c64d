import test from 'ava';
import {
  withFailedRescale,
  withSuccessfulRescale,
  withUnchangedScale,
  withoutTarget,
} from '../../../../../actors/controllers/autoscaling/able-to-scale.js';
import {
  type AutoscalerSpec,
  decideByMetrics,
  type Decision,
  toleranceOf,
  decideWithoutMetrics,
  decideWithoutPods,
} from '../../../../../actors/controllers/autoscaling/autoscaler-decision.js';
import { failure, type MetricOutcome } from '../../../../../actors/controllers/autoscaling/metric-outcome.js';
import { initialHistory, proposedWithin } from '../../../../../actors/controllers/autoscaling/scaling-history.js';
import { NOW_MS } from './a-pod.js';

interface Case {
  readonly is: string;
  readonly current: number;
  readonly outcomes: readonly MetricOutcome[];
  /** Seconds since the replica count was first observed. The default exceeds every stabilization window. */
  readonly knownSeconds?: number;
  readonly gives: readonly [replicas: number, why: string];
  /** The expected condition reasons. */
  readonly says: readonly string[];
  readonly warns?: readonly string[];
  readonly isFailed?: true;
}

const spec: AutoscalerSpec = { scaleTargetRef: { kind: 'Deployment', name: 'web' }, minReplicas: 2, maxReplicas: 10 };
const asks = (name: string, replicas: number): MetricOutcome => ({ name, replicas, status: { type: name } });
const broken = failure('FailedGetExternalMetric', 'no adapter', 'queue external metric');
const FREE = ['ReadyForNewScale', 'ValidMetricFound', 'DesiredWithinRange'];
const BELOW = 'All metrics below target';

const cases: readonly Case[] = [
  {
    is: 'a target above maxReplicas is scaled down to it, regardless of metrics',
    current: 12,
    outcomes: [asks('cpu', 20)],
    gives: [10, 'Current number of replicas above Spec.MaxReplicas'],
    says: [],
  },
  {
    is: 'a target below minReplicas is scaled up to it, even without metrics',
    current: 1,
    outcomes: [broken],
    gives: [2, 'Current number of replicas below Spec.MinReplicas'],
    says: [],
  },
  {
    is: 'a target that was scaled to zero stays at zero',
    current: 0,
    outcomes: [asks('cpu', 5)],
    gives: [0, ''],
    says: ['ScalingDisabled'],
  },
  {
    is: 'a target at the desired replica count is not scaled',
    current: 4,
    outcomes: [asks('cpu', 4)],
    gives: [4, ''],
    says: FREE,
  },
  {
    is: 'the metric that proposes the most replicas wins',
    current: 4,
    outcomes: [asks('cpu', 3), asks('memory', 7), asks('requests', 5)],
    gives: [7, 'memory above target'],
    says: FREE,
  },
  {
    is: 'if two metrics propose the same count, the reason names the first',
    current: 4,
    outcomes: [asks('cpu', 6), asks('memory', 6)],
    gives: [6, 'cpu above target'],
    says: FREE,
  },
  {
    is: 'a target scales down only as far as all metrics allow',
    current: 8,
    outcomes: [asks('cpu', 3), asks('memory', 5)],
    gives: [5, BELOW],
    says: FREE,
  },
  {
    is: 'a target does not scale down right after it is first observed',
    current: 8,
    outcomes: [asks('cpu', 3)],
    knownSeconds: 60,
    gives: [8, ''],
    says: ['ScaleDownStabilized', 'ValidMetricFound', 'DesiredWithinRange'],
  },
  {
    is: 'scale-up stops at maxReplicas',
    current: 8,
    outcomes: [asks('cpu', 14)],
    gives: [10, 'cpu above target'],
    says: ['ReadyForNewScale', 'ValidMetricFound', 'TooManyReplicas'],
  },
  {
    is: 'a target at maxReplicas stays there and reports TooManyReplicas',
    current: 10,
    outcomes: [asks('cpu', 14)],
    gives: [10, ''],
    says: ['ReadyForNewScale', 'ValidMetricFound', 'TooManyReplicas'],
  },
  {
    is: 'scale-down stops at minReplicas',
    current: 4,
    outcomes: [asks('cpu', 0)],
    gives: [2, BELOW],
    says: ['ReadyForNewScale', 'ValidMetricFound', 'TooFewReplicas'],
  },
  {
    is: 'a failed metric does not block scale-up',
    current: 4,
    outcomes: [broken, asks('cpu', 6)],
    gives: [6, 'cpu above target'],
    says: FREE,
    warns: ['FailedGetExternalMetric'],
  },
  {
    is: 'a failed metric blocks scale-down',
    current: 4,
    outcomes: [broken, asks('cpu', 3)],
    gives: [4, ''],
    says: ['FailedGetExternalMetric'],
    warns: ['FailedGetExternalMetric', 'FailedComputeMetricsReplicas'],
    isFailed: true,
  },
  {
    is: 'a target is not scaled if all metrics fail',
    current: 4,
    outcomes: [broken, broken],
    gives: [4, ''],
    says: ['FailedGetExternalMetric'],
    warns: ['FailedGetExternalMetric', 'FailedGetExternalMetric', 'FailedComputeMetricsReplicas'],
    isFailed: true,
  },
];

function decided(current: number, outcomes: readonly MetricOutcome[], knownSeconds = 1_000): Decision {
  const memory = initialHistory(current, undefined, NOW_MS - knownSeconds * 1_000);
  return decideWithoutMetrics(spec, current) ?? decideByMetrics(spec, current, outcomes, memory, NOW_MS);
}

const reasonsOf = ({ conditions }: Decision) => conditions.map(({ reason }) => reason);
const warningsOf = ({ warnings = [] }: Decision) => warnings.map(([reason]) => reason);

for (const { is, current, outcomes, knownSeconds, gives, says, warns = [], isFailed } of cases) {
  test(is, (t) => {
    const decision = decided(current, outcomes, knownSeconds);
    t.deepEqual([decision.replicas, decision.reason], [...gives]);
    t.deepEqual(reasonsOf(decision), says);
    t.deepEqual(warningsOf(decision), warns);
    t.is(decision.isFailed, isFailed);
  });
}

test('each metric keeps its index in the status, even if it failed', (t) => {
  t.deepEqual(decided(4, [broken, asks('cpu', 6)]).metrics, [{ type: '' }, { type: 'cpu' }]);
});

test('the history records the proposal before limits are applied', (t) => {
  t.deepEqual(proposedWithin(decided(8, [asks('cpu', 14)]).memory!, 1, NOW_MS), [14]);
  t.is(decided(4, [broken]).memory, undefined);
});

test('the tolerance defaults to 10% in each direction', (t) => {
  t.deepEqual(toleranceOf(spec), { up: 0.1, down: 0.1 });
  t.deepEqual(toleranceOf({ ...spec, behavior: { scaleUp: { tolerance: '50m' } } }), { up: 0.05, down: 0.1 });
});

const growth = decided(4, [asks('cpu', 6)]);
const ends: readonly (readonly [is: string, decision: Decision, says: string[], warns: string[]])[] = [
  ['a missing target', withoutTarget(3, 'not found'), ['FailedGetScale'], ['FailedGetScale']],
  [
    'a selector that overlaps with another autoscaler',
    withUnchangedScale(decideWithoutPods(3, 'AmbiguousSelector', 'two')),
    ['SucceededGetScale', 'AmbiguousSelector'],
    ['AmbiguousSelector', 'FailedComputeMetricsReplicas'],
  ],
  ['an unchanged replica count', withUnchangedScale(decided(4, [asks('cpu', 4)])), FREE, []],
  ['a successful rescale', withSuccessfulRescale(growth), ['SucceededRescale', ...FREE.slice(1)], []],
  ['a rejected rescale', withFailedRescale(growth, 'no'), ['FailedUpdateScale', ...FREE.slice(1)], ['FailedRescale']],
];

for (const [is, decision, says, warns] of ends) {
  test(`${is} is reported as ${says[0]}`, (t) => {
    t.deepEqual(reasonsOf(decision), says);
    t.deepEqual(warningsOf(decision), warns);
  });
}
