/**
 * Computes the pod-level cgroup resources that a pod's containers share, like the kubelet's ResourceConfigForPod. Pure.
 */
import type { Container, Pod, PodSpec } from '../../meta/object.js';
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

type Limits = Readonly<Record<string, number>>;

const limitsOf = ({ resources }: Container): Limits => amountsOf(resources?.limits);

/** Returns each container's limits. An init container's include those of the sidecars started before it. */
function limitsPerContainer({ containers, initContainers = [] }: PodSpec): readonly Limits[] {
  const sidecars = { cpu: 0, memory: 0 };
  const add = ({ cpu = 0, memory = 0 }: Limits) => ({ cpu: cpu + sidecars.cpu, memory: memory + sidecars.memory });
  const init = initContainers.map((container) => {
    const sum = add(limitsOf(container));
    if (container.restartPolicy === 'Always') Object.assign(sidecars, sum);
    return sum;
  });
  return [...containers.map(limitsOf), ...init];
}

/** The pod is unlimited in a resource if any container is, unless it has a pod-level limit. */
export function podCgroupResourcesOf(pod: Pod): PodCgroupResources {
  const { spec } = pod;
  if ((pod.status?.qosClass ?? qosClassOf(pod)) === 'BestEffort')
    return { cpuMillis: 0, cpuMillisMax: undefined, memoryBytesMax: undefined };
  const limits = podLimits(spec);
  const turns = limitsPerContainer(spec);
  const whole = amountsOf(spec.resources?.limits);
  const boundOf = (name: 'cpu' | 'memory') =>
    whole[name] || turns.every((entry) => entry[name]) ? limits[name] : undefined;
  return { cpuMillis: podRequests(spec)['cpu'] ?? 0, cpuMillisMax: boundOf('cpu'), memoryBytesMax: boundOf('memory') };
}
