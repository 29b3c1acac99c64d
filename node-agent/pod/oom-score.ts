/**
 * Computes OOM score adjustments by the kubelet's policy. They decide what the kernel kills first when memory runs out.
 * Pure.
 */
import { isCritical } from '../../schemas/kinds/pod/pod-priority.js';
import { podRequests } from '../../schemas/kinds/pod/pod-requests.js';
import { type QosClass, qosClassOf } from '../../schemas/kinds/pod/pod-qos.js';
import type { Container, Pod } from '../../schemas/meta/object.js';
import { valueOf } from '../../schemas/meta/quantity.js';
import { oomScoreAdjOf } from '../cgroups/cgroup-parent.js';
import { isSidecar } from './pod-facts.js';

const NODE_CRITICAL = 'system-node-critical';

export const qosOf = (pod: Pod): QosClass => pod.status?.qosClass ?? qosClassOf(pod);

const requestOf = ({ resources }: Container): number => valueOf(resources?.requests?.memory ?? 0);

/** The part of the pod-level memory request that no container requests, divided evenly among the containers. */
function shareOf({ spec }: Pod): number {
  const memory = spec.resources?.requests?.memory;
  const total = memory === undefined ? 0 : valueOf(memory);
  if (total === 0) return 0;
  const { resources: _resources, overhead: _overhead, ...containersAlone } = spec;
  const count = spec.containers.length + (spec.initContainers?.length ?? 0);
  return Math.trunc((total - (podRequests(containersAlone)['memory'] ?? 0)) / count);
}

/** Returns a container's oom_score_adj. A sidecar is never killed before the containers that it serves. */
export function oomScoreOf(pod: Pod, container: Container, nodeMemoryBytes: number): number {
  const { priorityClassName, containers, initContainers = [] } = pod.spec;
  if (priorityClassName === NODE_CRITICAL && isCritical(pod)) return -997;
  const serves = isSidecar(container) && initContainers.some(({ name }) => name === container.name);
  const min = serves ? Math.min(...containers.map(requestOf)) : 0;
  const request = Math.max(requestOf(container), min) + shareOf(pod);
  return oomScoreAdjOf(qosOf(pod), request, Math.max(nodeMemoryBytes, 1));
}
