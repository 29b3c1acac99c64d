/**
 * The workloads of Kubernetes' scheduler_perf (test/integration/scheduler_perf), with the same names and pod counts.
 * The floors are its regression thresholds for kube-scheduler at 5,000 nodes, on a larger machine. Troupe commits its
 * pods durably; kube-scheduler's are committed by a local etcd.
 */
import type { PodTemplateName } from './templates.js';

export interface Workload {
  readonly name: string;
  /** kube-scheduler's published threshold in pods per second, if there is one. */
  readonly floor?: string;
  /** Our target on two cores, in pods per second. */
  readonly aim?: number;
  plan(nodes: number): Plan;
}

export interface Plan {
  readonly nodes: number;
  /** Assigned to the nodes round-robin. */
  readonly zones?: readonly string[];
  /** Adds the node NAMED_NODE with this pod capacity. */
  readonly namedNodePods?: number;
  /** Setup steps, run in order. Each waits until its pods are bound, unless `unbound` is set. */
  readonly before: readonly Step[];
  readonly measured: PodsStep;
}

export interface PodsStep {
  readonly kind: 'pods';
  readonly template: PodTemplateName;
  readonly count: number;
  readonly namespace: string;
  /** The pods are expected to stay pending, so the step does not wait for them. */
  readonly unbound?: boolean;
}

/** Churn and delete steps run until all measured pods are bound. */
export type Step =
  | PodsStep
  | {
      readonly kind: 'churn';
      readonly what: 'pods' | 'mixed';
      readonly template: PodTemplateName;
      readonly everyMs: number;
    }
  | { readonly kind: 'delete'; readonly namespace: string; readonly perSecond: number };

/** Init and measured pods at 500 nodes, and at 5,000 and more. */
type Sizes = readonly [
  small: readonly [init: number, measured: number],
  large: readonly [init: number, measured: number],
];

const sized = ([small, large]: Sizes, nodes: number) => (nodes < 5_000 ? small : large);

const pods = (template: PodTemplateName, count: number, namespace = 'default'): PodsStep => ({
  kind: 'pods',
  template,
  count,
  namespace,
});

/** A workload that uses the same template for its init pods and its measured pods. */
function simple(name: string, template: PodTemplateName, sizes: Sizes, more: Partial<Workload & Plan> = {}): Workload {
  const { floor, aim, ...plan } = more;
  return {
    name,
    ...(floor !== undefined && { floor }),
    ...(aim !== undefined && { aim }),
    plan(nodes) {
      const [init, measured] = sized(sizes, nodes);
      return {
        ...plan,
        nodes,
        before: [pods(template, init, 'sched-0')],
        measured: pods(template, measured, 'sched-1'),
      };
    },
  };
}

/** A topology spreading workload whose init pods have no constraints. */
function spreading(name: string, template: PodTemplateName, floor: string, aim: number): Workload {
  return {
    name,
    floor,
    aim,
    plan(nodes) {
      const [init, measured] = sized(
        [
          [1_000, 1_000],
          [5_000, 5_000],
        ],
        nodes,
      );
      const zones = ['moon-1', 'moon-2', 'moon-3'];
      return { nodes, zones, before: [pods('default', init)], measured: pods(template, measured) };
    },
  };
}

const zone1 = { zones: ['zone1'] };

export const workloads: readonly Workload[] = [
  simple(
    'SchedulingBasic',
    'default',
    [
      [500, 1_000],
      [1_000, 10_000],
    ],
    { floor: '680–810', aim: 2_500 },
  ),
  simple(
    'SchedulingNodeAffinity',
    'node-affinity',
    [
      [500, 1_000],
      [5_000, 10_000],
    ],
    { ...zone1, floor: '220', aim: 2_000 },
  ),
  simple(
    'SchedulingPodAffinity',
    'pod-affinity',
    [
      [500, 1_000],
      [5_000, 5_000],
    ],
    { ...zone1, floor: '35', aim: 800 },
  ),
  simple(
    'SchedulingPodAntiAffinity',
    'pod-anti-affinity',
    [
      [100, 400],
      [1_000, 2_000],
    ],
    { floor: '60', aim: 800 },
  ),
  simple(
    'SchedulingPreferredPodAffinity',
    'preferred-pod-affinity',
    [
      [500, 1_000],
      [5_000, 5_000],
    ],
    { floor: '90' },
  ),
  simple(
    'SchedulingPreferredPodAntiAffinity',
    'preferred-pod-anti-affinity',
    [
      [500, 1_000],
      [5_000, 5_000],
    ],
    { floor: '90' },
  ),
  spreading('TopologySpreading', 'topology-spreading', '460', 1_500),
  spreading('PreferredTopologySpreading', 'preferred-topology-spreading', '340', 1_500),
  {
    name: 'PreemptionBasic',
    aim: 800,
    plan: (nodes) => ({
      nodes,
      before: [pods('low-priority', nodes * 4)],
      measured: pods('high-priority', nodes),
    }),
  },
  {
    name: 'PreemptionAsync',
    floor: '570',
    aim: 800,
    plan: (nodes) => ({
      nodes,
      before: [
        pods('low-priority', nodes * 4),
        { kind: 'churn', what: 'pods', template: 'high-priority', everyMs: 200 },
      ],
      measured: pods('default', nodes),
    }),
  },
  {
    name: 'Unschedulable',
    floor: '590',
    plan(nodes) {
      const [init, measured] = sized(
        [
          [10, 1_000],
          [100, 10_000],
        ],
        nodes,
      );
      const churn = { kind: 'churn', what: 'pods', template: 'high-priority-large-cpu', everyMs: 200 } as const;
      return { nodes, before: [pods('default', init), churn], measured: pods('default', measured) };
    },
  },
  {
    name: 'SchedulingWithMixedChurn',
    floor: '710',
    plan(nodes) {
      const [, measured] = sized(
        [
          [0, 1_000],
          [0, 10_000],
        ],
        nodes,
      );
      const churn = { kind: 'churn', what: 'mixed', template: 'high-priority-large-cpu', everyMs: 1_000 } as const;
      return { nodes, before: [churn], measured: pods('default', measured) };
    },
  },
  {
    name: 'MixedSchedulingBasePod',
    floor: '140',
    plan(nodes) {
      const [init, measured] = sized(
        [
          [200, 1_000],
          [2_000, 5_000],
        ],
        nodes,
      );
      const kinds = [
        'default',
        'pod-affinity',
        'pod-anti-affinity',
        'preferred-pod-affinity',
        'preferred-pod-anti-affinity',
      ] as const;
      const before = kinds.map((template) =>
        pods(template, template === 'pod-anti-affinity' ? Math.min(init, nodes) : init, 'sched-0'),
      );
      return { nodes, ...zone1, before, measured: pods('default', measured) };
    },
  },
  {
    name: 'SchedulingDaemonset',
    floor: '1,100 (15,000 nodes)',
    plan: (nodes) => ({ nodes, namedNodePods: 90_000, before: [], measured: pods('daemonset', nodes * 2) }),
  },
  {
    name: 'SchedulingWhileGated',
    floor: '910 (1 node)',
    plan(nodes) {
      const [gated, others] = sized(
        [
          [1_000, 2_000],
          [10_000, 20_000],
        ],
        nodes,
      );
      return {
        nodes: 0,
        namedNodePods: 90_000,
        before: [
          { ...pods('gated', gated), unbound: true },
          pods('light', others, 'sched-0'),
          { kind: 'delete', namespace: 'sched-0', perSecond: 50 },
        ],
        measured: pods('light', others, 'sched-1'),
      };
    },
  },
];

/** Scales a plan down to a tenth, as a smoke test. */
export function shortened(plan: Plan): Plan {
  const tenth = <S extends Step>(step: S): S =>
    step.kind === 'pods' ? { ...step, count: Math.ceil(step.count / 10) } : step;
  return {
    ...plan,
    nodes: Math.ceil(plan.nodes / 10),
    before: plan.before.map(tenth),
    measured: tenth(plan.measured),
  };
}
