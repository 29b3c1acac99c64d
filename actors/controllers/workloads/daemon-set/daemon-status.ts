/** Computes a DaemonSet's status. Pure. */
import type { DaemonSet } from '../../../../schemas/meta/object.js';
import type { NodePods } from './daemon-nodes.js';
import type { DaemonRules } from './daemon-upkeep.js';
import { isAvailable } from '../../pod-view.js';
import { countIfNonZero } from '../replica-status.js';

/** Each node is counted by its oldest pod, so a node that runs both an old and a new pod is not updated yet. */
export function daemonStatus(
  { metadata, status }: DaemonSet,
  nodePods: readonly NodePods[],
  { isNew, minReadySeconds, nowMs }: DaemonRules,
  collisionCount: number | undefined,
): DaemonSet['status'] {
  const wanted = nodePods.filter(({ starts }) => starts);
  const pods = wanted.flatMap(({ pods: [oldest] }) => oldest ?? []);
  const available = pods.filter((pod) => isAvailable(pod, minReadySeconds, nowMs)).length;
  return {
    ...(status?.conditions && { conditions: status.conditions }),
    ...(collisionCount !== undefined && { collisionCount }),
    currentNumberScheduled: pods.length,
    desiredNumberScheduled: wanted.length,
    ...countIfNonZero('numberAvailable', available),
    numberMisscheduled: nodePods.filter(({ starts, pods: { length } }) => !starts && length > 0).length,
    numberReady: pods.filter(({ ready }) => ready).length,
    ...countIfNonZero('numberUnavailable', wanted.length - available),
    ...countIfNonZero('observedGeneration', metadata.generation ?? 0),
    ...countIfNonZero('updatedNumberScheduled', pods.filter(isNew).length),
  };
}
