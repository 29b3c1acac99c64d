import test from 'ava';
import type { IMetricSpec } from '../../../../../schemas/api/autoscaling-v2.js';
import { adapterOutcome, type AdapterResponse } from '../../../../../actors/controllers/autoscaling/adapter-outcome.js';
import type { MeteredPod } from '../../../../../actors/controllers/autoscaling/metered-pod.js';
import { aPod, NOW_MS } from './a-pod.js';

interface Case {
  readonly is: string;
  readonly metric: IMetricSpec;
  /** Metric values in whole units. A Pods metric has one value per pod. */
  readonly told: readonly (number | undefined)[];
  readonly pods?: readonly Partial<MeteredPod>[];
  readonly replicas?: number;
  readonly present?: number;
  readonly gives: number | RegExp;
}

const selector = { matchLabels: { queue: 'jobs' } };
const ofPods = (averageValue: string): IMetricSpec => {
  return { type: 'Pods', pods: { metric: { name: 'hits' }, target: { type: 'AverageValue', averageValue } } };
};
const describedObject = { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', name: 'main' };
const objectMetric = (target: object): IMetricSpec => {
  return { type: 'Object', object: { describedObject, metric: { name: 'hits' }, target: target as never } };
};
const external = (target: object): IMetricSpec => {
  return { type: 'External', external: { metric: { name: 'length', selector }, target: target as never } };
};

const cases: readonly Case[] = [
  { is: 'pods at twice the target', metric: ofPods('10'), told: [20, 20], gives: 4 },
  { is: 'pods 10% above the target', metric: ofPods('10'), told: [11, 11], gives: 2 },
  {
    is: 'on scale-up, a pod without the metric counts as 0',
    metric: ofPods('10'),
    told: [20, 20, undefined],
    gives: 4,
  },
  {
    is: 'on scale-down, a pod without the metric counts as at the target',
    metric: ofPods('10'),
    told: [1, 1, undefined],
    gives: 2,
  },
  {
    is: 'unready pods count with their reported values',
    metric: ofPods('10'),
    told: [20, 20],
    pods: [{}, { startedMs: NOW_MS - 5_000, ready: { isTrue: false, sinceMs: NOW_MS } }],
    gives: 4,
  },
  {
    is: 'on scale-up, a pending pod counts as 0',
    metric: ofPods('10'),
    told: [30, undefined],
    pods: [{}, { phase: 'Pending' }],
    gives: 3,
  },
  {
    is: 'an Object metric at three times the target',
    metric: objectMetric({ value: '100' }),
    told: [300],
    replicas: 2,
    gives: 6,
  },
  {
    is: 'an Object metric within the tolerance',
    metric: objectMetric({ value: '100' }),
    told: [95],
    replicas: 2,
    gives: 2,
  },
  {
    is: 'the ratio is multiplied by ready pods only',
    metric: objectMetric({ value: '100' }),
    told: [300],
    replicas: 2,
    pods: [{}, { ready: { isTrue: false, sinceMs: NOW_MS } }],
    gives: 3,
  },
  {
    is: 'surge pods of a rollout do not inflate the result',
    metric: external({ value: '100' }),
    told: [200],
    replicas: 2,
    pods: [{}, {}, {}],
    gives: 4,
  },
  {
    is: 'an Object metric with an averageValue target',
    metric: objectMetric({ averageValue: '100' }),
    told: [450],
    gives: 5,
  },
  {
    is: 'the values of an External metric are summed',
    metric: external({ averageValue: '10' }),
    told: [20, 25],
    replicas: 1,
    gives: 5,
  },
  {
    is: 'an average within the tolerance keeps the observed replica count',
    metric: external({ averageValue: '10' }),
    told: [42],
    replicas: 7,
    present: 4,
    gives: 4,
  },
  { is: 'an empty queue', metric: external({ averageValue: '10' }), told: [0], replicas: 2, gives: 0 },
  { is: 'no pod has the metric', metric: ofPods('10'), told: [undefined], gives: /pods might be unready/ },
];

const measuredOf = (pods: readonly MeteredPod[], replicas: number, present: number) => {
  const tolerance = { up: 0.1, down: 0.1 };
  return { namespace: 'shop', pods, usages: new Map(), replicas, present, tolerance, nowMs: NOW_MS };
};

for (const { is, metric, told, replicas = told.length, present = replicas, pods, gives } of cases) {
  test(`replicas from adapter metrics: ${is}`, (t) => {
    const all = Array.from({ length: pods?.length ?? replicas }, (_, i) => aPod(`pod-${i}`, pods?.[i]));
    const values = told.flatMap((value, i) => (value === undefined ? [] : [{ name: `pod-${i}`, milli: value * 1000 }]));
    const outcome = adapterOutcome(metric, measuredOf(all, replicas, present), values);
    if (typeof gives === 'number') t.like(outcome, { replicas: gives });
    else t.regex('message' in outcome ? outcome.message : '', gives);
  });
}

test('metric names, statuses and errors match those of Kubernetes', (t) => {
  const measured = measuredOf([aPod('a')], 1, 1);
  const outcomeOf = (metric: IMetricSpec, told: AdapterResponse) => adapterOutcome(metric, measured, told);
  const told = [{ name: 'a', milli: 2_500 }];
  const inGo =
    '&LabelSelector{MatchLabels:map[string]string{queue: jobs,},MatchExpressions:[]LabelSelectorRequirement{},}';
  t.like(outcomeOf(external({ value: '1' }), told), {
    name: `external metric length(${inGo})`,
    status: { type: 'External', external: { metric: { name: 'length', selector }, current: { value: '2500m' } } },
  });
  t.like(outcomeOf(objectMetric({ value: '1' }), told), { name: 'Ingress metric hits' });
  t.like(outcomeOf(ofPods('1'), told), {
    name: 'pods metric hits',
    status: { pods: { current: { averageValue: '2500m' } } },
  });
  const why = 'unable to fetch metrics';
  t.deepEqual(outcomeOf(ofPods('1'), { reason: why }), {
    reason: 'FailedGetPodsMetric',
    message: `unable to get metric hits: ${why}`,
    whole: `failed to get pods metric value: unable to get metric hits: ${why}`,
  });
  t.like(outcomeOf(objectMetric({ value: '1' }), { reason: why }), {
    message: `unable to get metric hits: Ingress on shop main/${why}`,
  });
  t.like(outcomeOf(external({ value: '1' }), { reason: why }), {
    reason: 'FailedGetExternalMetric',
    message: `unable to get external metric shop/length/${inGo}: ${why}`,
  });
});
