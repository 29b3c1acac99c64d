/**
 * Computes the pod-level cgroup resources that a pod's containers share, like the kubelet's ResourceConfigForPod. Pure.
 */
import type { Pod } from '../../meta/object.js';
import { amountsOf, podLimits, podRequests } from './pod-requests.js';
import { qosClassOf } from './pod-qos.js';

export interface PodCgroupResources {
  /** The pod's CPU request, which sets its weight under contention. */
  readonly cpuMillis: number;
  /** Undefined if unlimited. */
  readonly cpuMillisMax: number | undefined;
  /** Undefined if unlimited. */
  readonly memoryBytesMax: number | undefined;
}

/** The pod is unlimited in a resource if any container is, unless it has a pod-level limit. */
export function podCgroupResourcesOf(pod: Pod): PodCgroupResources {
  const { spec } = pod;
  if ((pod.status?.qosClass ?? qosClassOf(pod)) === 'BestEffort')
    return { cpuMillis: 0, cpuMillisMax: undefined, memoryBytesMax: undefined };
  const limits = podLimits(spec);
  const own = [...spec.containers, ...(spec.initContainers ?? [])].map(({ resources }) => amountsOf(resources?.limits));
  const whole = amountsOf(spec.resources?.limits);
  const boundOf = (name: 'cpu' | 'memory') =>
    whole[name] || own.every((entry) => entry[name]) ? limits[name] : undefined;
  return { cpuMillis: podRequests(spec)['cpu'] ?? 0, cpuMillisMax: boundOf('cpu'), memoryBytesMax: boundOf('memory') };
}
