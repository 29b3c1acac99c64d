/**
 * The rules that depend on a single node and its pods: cordon, node name, taints, node selector and affinity, and host
 * ports. https://kubernetes.io/docs/concepts/scheduling-eviction/assign-pod-node/ and …/taint-and-toleration/
 */
import {
  type Cluster,
  labelOf,
  labelsOf,
  type Node,
  type Pod,
  podsOn,
  type Taint,
  type Toleration,
} from './objects.js';
import { matchesNodeTerm } from './selectors.js';

/**
 * An empty key (with operator Exists) matches every key, and an empty effect every effect. The default operator is
 * Equal.
 */
function tolerates({ key, operator, value, effect }: Toleration, taint: Taint): boolean {
  if (effect && effect !== taint.effect) return false;
  if (key && key !== taint.key) return false;
  return operator === 'Exists' || (value ?? '') === (taint.value ?? '');
}

const isTolerated = (pod: Pod, taint: Taint): boolean =>
  (pod.spec.tolerations ?? []).some((toleration) => tolerates(toleration, taint));

/** PreferNoSchedule is only a preference, so it is ignored. */
export function repels(node: Node, pod: Pod): boolean {
  const taints = (node.spec?.taints ?? []).filter(({ effect }) => effect === 'NoSchedule' || effect === 'NoExecute');
  return taints.some((taint) => !isTolerated(pod, taint));
}

const CORDON: Taint = { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' };

export function isCordonedAgainst(node: Node, pod: Pod): boolean {
  return node.spec?.unschedulable === true && !isTolerated(pod, CORDON);
}

/** The node must match both the nodeSelector and at least one term of the required node affinity. */
export function isSelectedBy(pod: Pod, node: Node): boolean {
  const { nodeSelector = {}, affinity } = pod.spec;
  const labels = labelsOf(node);
  if (!Object.entries(nodeSelector).every(([key, value]) => labelOf(labels, key) === value)) return false;
  const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  return terms === undefined || terms.some((term) => matchesNodeTerm(term, node.metadata.name, labels));
}

interface HostPort {
  readonly ip: string;
  readonly protocol: string;
  readonly port: number;
}

/** Returns the host ports of containers and sidecars, which run at the same time. */
function hostPortsOf({ spec }: Pod): HostPort[] {
  const sidecars = (spec.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always');
  return [...spec.containers, ...sidecars]
    .flatMap(({ ports = [] }) => ports)
    .filter(({ hostPort }) => hostPort)
    .map(({ hostPort, hostIP, protocol }) => ({
      ip: hostIP || '0.0.0.0',
      protocol: protocol ?? 'TCP',
      port: hostPort!,
    }));
}

const collide = (a: HostPort, b: HostPort): boolean =>
  a.port === b.port && a.protocol === b.protocol && (a.ip === b.ip || a.ip === '0.0.0.0' || b.ip === '0.0.0.0');

export function isPortTaken(pod: Pod, node: Node, cluster: Cluster): boolean {
  const wanted = hostPortsOf(pod);
  const taken = podsOn(node, cluster, pod).flatMap(hostPortsOf);
  return wanted.some((port) => taken.some((other) => collide(port, other)));
}
