/**
 * Simulates schedulers that each lack one rule, by hiding from the scheduler the fields that the rule depends on. The
 * model must detect every one.
 */
import {
  less,
  type Container,
  type Node,
  type Pod,
  type PodAffinityTerm,
  type PodSpec,
  type PodTerms,
} from '../../reference/model/objects.js';
import type { Blindfold } from './trial.js';

const onSpec = (change: (spec: PodSpec) => PodSpec): Blindfold => ({
  pod: (pod) => ({ ...pod, spec: change(pod.spec) }),
});

const without = (...fields: (keyof PodSpec)[]): Blindfold => onSpec((spec) => less(spec, ...fields) as PodSpec);

const onContainers = (change: (container: Container) => Container): Blindfold =>
  onSpec((spec) => ({
    ...spec,
    containers: spec.containers.map(change),
    ...(spec.initContainers ? { initContainers: spec.initContainers.map(change) } : {}),
  }));

const withoutRequest = (resource: string): Blindfold =>
  onContainers((container) => {
    const requests = less(container.resources?.requests ?? {}, resource);
    return { ...container, resources: { requests } };
  });

const withoutAffinity =
  (kind: 'nodeAffinity' | 'podAffinity' | 'podAntiAffinity') =>
  (spec: PodSpec): PodSpec => {
    return { ...spec, affinity: less(spec.affinity ?? {}, kind) };
  };

const onTerms = (change: (term: PodAffinityTerm) => PodAffinityTerm): Blindfold => {
  const all = (terms: PodTerms = {}): PodTerms => {
    const { requiredDuringSchedulingIgnoredDuringExecution: required = [] } = terms;
    return { ...terms, requiredDuringSchedulingIgnoredDuringExecution: required.map(change) };
  };
  return onSpec((spec) => {
    const { podAffinity, podAntiAffinity } = spec.affinity ?? {};
    return {
      ...spec,
      affinity: { ...spec.affinity, podAffinity: all(podAffinity), podAntiAffinity: all(podAntiAffinity) },
    };
  });
};

type Constraint = NonNullable<PodSpec['topologySpreadConstraints']>[number];

const onSpread = (change: (constraint: Constraint) => Constraint): Blindfold =>
  onSpec((spec) => ({ ...spec, topologySpreadConstraints: (spec.topologySpreadConstraints ?? []).map(change) }));

const onNode = (change: (node: Node) => Node): Blindfold => ({ node: change });

/** Keyed by what each blindfold hides. */
export const blindfolds: Readonly<Record<string, Blindfold>> = {
  'the cordon': onNode((node) => ({ ...node, spec: { ...node.spec, unschedulable: false } })),
  taints: onNode((node) => ({ ...node, spec: { ...node.spec, taints: [] } })),
  'the effect NoExecute': onNode((node) => ({
    ...node,
    spec: { ...node.spec, taints: (node.spec?.taints ?? []).filter(({ effect }) => effect !== 'NoExecute') },
  })),
  tolerations: without('tolerations'),
  nodeSelector: without('nodeSelector'),
  'node affinity': onSpec(withoutAffinity('nodeAffinity')),
  'host ports': onContainers((container) => less(container, 'ports')),
  'the address of a host port': onContainers((container) => ({
    ...container,
    ...(container.ports ? { ports: container.ports.map((port) => less(port, 'hostIP')) } : {}),
  })),
  'pods per node': onNode((node) => {
    const allocatable = { ...(node.status?.allocatable ?? node.status?.capacity), pods: '110' };
    return { ...node, status: { ...node.status, allocatable } };
  }),
  cpu: withoutRequest('cpu'),
  'ephemeral storage': withoutRequest('ephemeral-storage'),
  'extended resources': withoutRequest('example.com/gpu'),
  'init containers': without('initContainers'),
  sidecars: onContainers((container) => less(container, 'restartPolicy')),
  overhead: without('overhead'),
  'requests of the pod as a whole': without('resources'),
  'that a pod has finished': { pod: (pod) => ({ ...pod, status: { phase: 'Running' } }) },
  gates: without('schedulingGates'),
};

const isBoundBefore = ({ spec }: Pod): boolean => spec.nodeName !== undefined;

/** Blindfolds for inter-pod rules. */
export const companyBlindfolds: Readonly<Record<string, Blindfold>> = {
  'pod affinity': onSpec(withoutAffinity('podAffinity')),
  'pod anti-affinity': onSpec(withoutAffinity('podAntiAffinity')),
  "existing pods' anti-affinity": {
    pod: (pod) => (isBoundBefore(pod) ? { ...pod, spec: withoutAffinity('podAntiAffinity')(pod.spec) } : pod),
  },
  'namespaces of a term': onTerms((term) => less(term, 'namespaces')),
  'the namespace selector of a term': onTerms((term) => less(term, 'namespaceSelector')),
  'matchLabelKeys of a term': onTerms((term) => less(term, 'matchLabelKeys')),
  'mismatchLabelKeys of a term': onTerms((term) => less(term, 'mismatchLabelKeys')),
  'spread constraints': without('topologySpreadConstraints'),
  maxSkew: onSpread((constraint) => ({ ...constraint, maxSkew: constraint.maxSkew + 1 })),
  minDomains: onSpread((constraint) => less(constraint, 'minDomains')),
  nodeAffinityPolicy: onSpread((constraint) => less(constraint, 'nodeAffinityPolicy')),
  nodeTaintsPolicy: onSpread((constraint) => less(constraint, 'nodeTaintsPolicy')),
  'matchLabelKeys of a constraint': onSpread((constraint) => less(constraint, 'matchLabelKeys')),
  'that a pod is on its way out': {
    pod: (pod) => ({ ...pod, metadata: less(pod.metadata, 'deletionTimestamp') }),
  },
};

/** Blindfolds for volume rules. */
export const storageBlindfolds: Readonly<Record<string, Blindfold>> = {
  volumes: without('volumes'),
  'volumes of pods that run': {
    pod: (pod) => (isBoundBefore(pod) ? { ...pod, spec: less(pod.spec, 'volumes') } : pod),
  },
  'disks that pods name themselves': onSpec((spec) => ({
    ...spec,
    ...(spec.volumes ? { volumes: spec.volumes.filter((volume) => volume.persistentVolumeClaim) } : {}),
  })),
};
