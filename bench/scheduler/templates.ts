/**
 * The nodes and pods of scheduler_perf's workloads, as its templates describe them. Pods share their spec: creates copy
 * it.
 */
import type { Draft } from '../../runtime/writes/resource-client.js';

const ZONE = 'topology.kubernetes.io/zone';
const HOST_NAME = 'kubernetes.io/hostname';
/** The PriorityClass of the preempting pods. */
const HIGH_PRIORITY = 'scheduler-perf-high';
const HIGH_PRIORITY_VALUE = 10;
/** The node that the pods of SchedulingDaemonset select by name. */
export const NAMED_NODE = 'scheduler-perf-node';

const IMAGE = 'registry.k8s.io/pause:3.10.1';
/** The two namespaces in scheduler_perf's affinity terms. */
const NAMESPACES = ['sched-1', 'sched-0'];

type PodTemplate = {
  readonly labels?: Readonly<Record<string, string>>;
  readonly spec: Readonly<Record<string, unknown>>;
};

function spec(
  cpu: string | undefined,
  more: Readonly<Record<string, unknown>> = {},
): Readonly<Record<string, unknown>> {
  const asked = cpu === undefined ? undefined : { cpu, memory: '500Mi' };
  const container = {
    image: IMAGE,
    name: 'pause',
    ...(asked && { ports: [{ containerPort: 80 }], resources: { requests: asked, limits: asked } }),
  };
  return { containers: [container], ...more };
}

const term = (color: string, topologyKey: string) => ({
  labelSelector: { matchLabels: { color } },
  topologyKey,
  namespaces: NAMESPACES,
});

const spread = (whenUnsatisfiable: string) => ({
  topologySpreadConstraints: [
    { maxSkew: 5, topologyKey: ZONE, whenUnsatisfiable, labelSelector: { matchLabels: { color: 'blue' } } },
  ],
});

const required = (affinity: string, one: unknown) => ({
  affinity: { [affinity]: { requiredDuringSchedulingIgnoredDuringExecution: [one] } },
});

const preferred = (affinity: string, podAffinityTerm: unknown) => ({
  affinity: { [affinity]: { preferredDuringSchedulingIgnoredDuringExecution: [{ podAffinityTerm, weight: 1 }] } },
});

const nodeTerm = (nodeSelectorTerm: unknown) => ({
  affinity: {
    nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [nodeSelectorTerm] } },
  },
});

const podTemplates = {
  default: { spec: spec('100m') },
  light: { spec: spec(undefined, { terminationGracePeriodSeconds: 0 }) },
  gated: { spec: spec(undefined, { schedulingGates: [{ name: 'test.k8s.io/hold' }] }) },
  'low-priority': { spec: spec('900m', { terminationGracePeriodSeconds: 0 }) },
  'high-priority': { spec: spec('3', { priorityClassName: HIGH_PRIORITY }) },
  'high-priority-large-cpu': { spec: spec('9', { priorityClassName: HIGH_PRIORITY }) },
  'node-affinity': {
    spec: spec('100m', nodeTerm({ matchExpressions: [{ key: ZONE, operator: 'In', values: ['zone1', 'zone2'] }] })),
  },
  daemonset: {
    spec: spec(undefined, nodeTerm({ matchFields: [{ key: 'metadata.name', operator: 'In', values: [NAMED_NODE] }] })),
  },
  'pod-affinity': { labels: { color: 'blue' }, spec: spec('100m', required('podAffinity', term('blue', ZONE))) },
  'pod-anti-affinity': {
    labels: { color: 'green' },
    spec: spec('100m', required('podAntiAffinity', term('green', HOST_NAME))),
  },
  'preferred-pod-affinity': {
    labels: { color: 'red' },
    spec: spec('100m', preferred('podAffinity', term('red', HOST_NAME))),
  },
  'preferred-pod-anti-affinity': {
    labels: { color: 'yellow' },
    spec: spec('100m', preferred('podAntiAffinity', term('yellow', HOST_NAME))),
  },
  'topology-spreading': { labels: { color: 'blue' }, spec: spec('100m', spread('DoNotSchedule')) },
  'preferred-topology-spreading': { labels: { color: 'blue' }, spec: spec('100m', spread('ScheduleAnyway')) },
} satisfies Record<string, PodTemplate>;

export type PodTemplateName = keyof typeof podTemplates;

export function podOf(template: PodTemplateName, namespace: string, name: string): Draft {
  const { labels, spec } = podTemplates[template] as PodTemplate;
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace, ...(labels && { labels }) }, spec };
}

interface NodeTemplate {
  readonly pods?: number;
  readonly zone?: string;
}

/** A Node object with no agent. */
export function nodeOf(name: string, { pods = 110, zone }: NodeTemplate = {}): Draft {
  const capacity = { pods: String(pods), ...(pods > 0 && { cpu: '4', memory: '32Gi' }) };
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name, labels: { [HOST_NAME]: name, ...(zone !== undefined && { [ZONE]: zone }) } },
    spec: {},
    status: { capacity, conditions: [{ type: 'Ready', status: 'True' }] },
  };
}

export function serviceOf(name: string, namespace: string): Draft {
  const ports = [{ port: 8080, protocol: 'TCP', targetPort: 8080 }];
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, namespace },
    spec: { selector: { app: 'perf' }, ports },
  };
}

export function highPriorityClass(): Draft {
  return {
    apiVersion: 'scheduling.k8s.io/v1',
    kind: 'PriorityClass',
    metadata: { name: HIGH_PRIORITY },
    value: HIGH_PRIORITY_VALUE,
  };
}
