import test from 'ava';
import { type MeteredPod, meteredPodsView } from '../../../../../actors/controllers/autoscaling/metered-pod.js';
import { proposalOf } from '../../../../../actors/controllers/autoscaling/replica-proposal.js';
import type { ResourceMetric } from '../../../../../actors/controllers/autoscaling/resource-metric.js';
import { aPod, aUsage, NOW_MS } from './a-pod.js';

interface Case {
  readonly is: string;
  /** CPU usage of each pod in millicores, or undefined for a pod without metrics. */
  readonly cpu: readonly (number | undefined)[];
  readonly pods?: readonly Partial<MeteredPod>[];
  readonly replicas?: number;
  readonly metric?: Partial<ResourceMetric>;
  /** The proposed replica count, or the expected error. */
  readonly gives: number | RegExp;
}

const young = { startedMs: NOW_MS - 20_000, ready: { isTrue: false, sinceMs: NOW_MS - 20_000 } };
const sidecar = { name: 'side', requests: {} };
const main = { name: 'main', requests: { cpu: '1' } };

const cases: readonly Case[] = [
  { is: 'twice the target usage doubles the pods', cpu: [1000, 1000], gives: 4 },
  { is: 'half the target usage halves the pods', cpu: [250, 250, 250, 250], gives: 2 },
  { is: 'a fractional count is rounded up', cpu: [600, 600, 600], gives: 4 },
  { is: '10% above the target is within the tolerance', cpu: [550, 550], gives: 2 },
  { is: '10% below the target is within the tolerance', cpu: [450, 450], gives: 2 },
  { is: 'on scale-down, a pod without metrics counts as using its full request', cpu: [100, 100, undefined], gives: 3 },
  { is: 'on scale-up, a pod without metrics counts as idle', cpu: [1000, 1000, undefined], gives: 4 },
  { is: 'missing metrics never reverse the scaling direction', cpu: [600, undefined], gives: 2 },
  { is: 'on scale-up, a starting pod counts as idle', cpu: [1500, 900], pods: [{}, young], gives: 3 },
  { is: 'on scale-down, a starting pod is ignored', cpu: [250, 900], pods: [{}, young], gives: 1 },
  {
    is: 'a pod whose sample began before it was ready counts as starting',
    cpu: [1000, 2000],
    pods: [{}, { startedMs: NOW_MS - 60_000, ready: { isTrue: true, sinceMs: NOW_MS - 10_000 } }],
    gives: 2,
  },
  {
    is: 'a pod that became unready later counts',
    cpu: [1000, 1000],
    pods: [{}, { ready: { isTrue: false, sinceMs: NOW_MS - 5_000 } }],
    gives: 4,
  },
  {
    is: 'terminating and failed pods are ignored',
    cpu: [1000, 10, 10],
    pods: [{}, { isTerminating: true }, { phase: 'Failed' }],
    replicas: 1,
    gives: 2,
  },
  { is: 'surge pods of a rollout do not inflate the result', cpu: [700, 700, 700], replicas: 2, gives: 3 },
  {
    is: 'an averageValue target',
    cpu: [300, 500],
    metric: { utilizationPercent: undefined, averageValue: '200m' },
    gives: 4,
  },
  {
    is: 'with averageValue, a pod without metrics counts as at the target',
    cpu: [100, 100, undefined],
    metric: { utilizationPercent: undefined, averageValue: '200m' },
    gives: 2,
  },
  {
    is: 'memory usage counts even if a pod is unready',
    cpu: [0, 0],
    pods: [young, young],
    metric: { resource: 'memory', utilizationPercent: 25 },
    gives: 4,
  },
  {
    is: 'a ContainerResource metric covers only its container',
    cpu: [1000],
    pods: [{ containers: [main, sidecar] }],
    metric: { container: 'main' },
    gives: 2,
  },
  {
    is: 'pod-level requests take precedence',
    cpu: [1000],
    pods: [{ containers: [main, sidecar], podRequests: { cpu: 4000 } }],
    gives: 1,
  },
  {
    is: 'a container without a request',
    cpu: [1000],
    pods: [{ containers: [main, sidecar] }],
    gives: /^missing request for cpu in container side of Pod pod-0$/,
  },
  { is: 'no such container', cpu: [1000], metric: { container: 'none' }, gives: /did not receive metrics/ },
  { is: 'all pods are starting', cpu: [1000], pods: [young], gives: /pods might be unready/ },
  { is: 'no metrics at all', cpu: [undefined], gives: /no metrics returned from resource metrics API/ },
];

for (const { is, cpu, pods = [], replicas = cpu.length, metric = {}, gives } of cases) {
  test(`replicas: ${is}`, (t) => {
    const all = cpu.map((_, i) => aPod(`pod-${i}`, pods[i]));
    const usages = new Map(
      cpu.flatMap((milli, i) => (milli === undefined ? [] : [[`pod-${i}`, aUsage(`pod-${i}`, milli)]])),
    );
    const measured = { pods: all, usages, replicas, tolerance: { up: 0.1, down: 0.1 }, nowMs: NOW_MS };
    const asked = { resource: 'cpu', utilizationPercent: 50, ...metric };
    if (typeof gives === 'number') t.is(proposalOf(asked, measured).replicas, gives);
    else t.throws(() => proposalOf(asked, measured), { message: gives });
  });
}

test('a resource without a pod-level request uses the sum of the container requests', (t) => {
  const requests = { cpu: '250m', memory: '1Mi' };
  const containers = ['a', 'b'].map((name) => ({ name, resources: { requests } }));
  const pod = {
    kind: 'Pod',
    metadata: { name: 'p' },
    spec: { containers, resources: { requests: { memory: '5Mi' } } },
  };
  const { podRequests } = meteredPodsView.project(pod as never, 'default/p')!;
  t.deepEqual(podRequests, { cpu: 500, memory: 5 * 1024 ** 2 });
});

test('the current metric value is reported in conventional units', (t) => {
  const pods = [aPod('a'), aPod('b')];
  const usages = new Map([aUsage('a', 300), aUsage('b', 500)].map((usage) => [usage.uid, usage]));
  const measured = { pods, usages, replicas: 2, tolerance: { up: 0.1, down: 0.1 }, nowMs: NOW_MS };
  const currentOf = (resource: string) => proposalOf({ resource, utilizationPercent: 50 }, measured).current;
  t.deepEqual(currentOf('cpu'), { averageUtilization: 40, averageValue: '400m' });
  t.deepEqual(currentOf('memory'), { averageUtilization: 50, averageValue: '50Mi' });
});
