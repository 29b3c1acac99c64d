/** Computes the resources of a whole pod for its status (KEP-5419). Pure. */
import { aggregateContainers, type ResourceList } from '../../schemas/kinds/pod/pod-resource-defaults.js';
import type { Pod, PodSpec, PodStatus } from '../../schemas/meta/object.js';

type ResourceStatus = Pick<PodStatus, 'resources' | 'allocatedResources'>;

/**
 * `actual` is what the pod still has while a resize is being applied. The result is empty for a pod without requests.
 * It excludes the overhead, which the scheduler adds to these amounts.
 */
export function podResourceStatus({ spec }: Pod, actual: PodStatus['resources']): ResourceStatus {
  const requests = { ...aggregateContainers(spec, 'requests'), ...spec.resources?.requests };
  if (isEmpty(requests)) return {};
  const limits = { ...containerLimitsOf(spec), ...spec.resources?.limits };
  const resources = actual ?? { ...(!isEmpty(limits) && { limits }), requests };
  return { resources, allocatedResources: requests } as ResourceStatus;
}

/** The containers' limits bound the pod only if each container has one. */
function containerLimitsOf(spec: PodSpec): ResourceList {
  const containers = [...spec.containers, ...(spec.initContainers ?? [])];
  const isBounded = (name: string) => containers.every(({ resources }) => resources?.limits?.[name] !== undefined);
  return Object.fromEntries(Object.entries(aggregateContainers(spec, 'limits')).filter(([name]) => isBounded(name)));
}

const isEmpty = (list: object): boolean => Object.keys(list).length === 0;
