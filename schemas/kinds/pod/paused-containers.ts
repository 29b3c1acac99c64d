/** A node pauses a pod that it would evict if nothing could replace the pod. See docs/edge/offline.md. */
import type { ContainerStatus, PodStatus } from '../../meta/object.js';

/** The reason for which such a pod's containers wait. */
export const PAUSED = 'Paused';

export function pausedContainersOf(status: PodStatus | undefined): ContainerStatus[] {
  const { containerStatuses = [], initContainerStatuses = [] } = status ?? {};
  const all = [...containerStatuses, ...initContainerStatuses] as ContainerStatus[];
  return all.filter(({ state }) => state?.waiting?.reason === PAUSED);
}
