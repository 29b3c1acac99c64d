/**
 * Keeps a stack's pod from starting while the pod that it replaces still writes, as Compose does. Only the node can
 * ensure this, because the control plane forgets a force-deleted pod before its containers have stopped.
 */
import { sleep } from '../../runtime/process/clock.js';
import { overlaps, writableStorageOf } from '../../schemas/kinds/pod/writable-storage.js';
import { controllerOf, type Pod } from '../../schemas/meta/object.js';
import { isAnonymousClaim } from '../../schemas/stacks/object-names.js';
import { stackLabels } from '../../schemas/stacks/stack-labels.js';
import { replicaMountsOf } from '../../schemas/stacks/undeclared-volumes.js';
import type { ImageInfo } from '../containers/container-runtime.js';
import type { StartRequest } from './container-starter.js';
import { ContainerConfigError } from './environment.js';
import type { PodServices } from './pod-services.js';

const POLL_MS = 100;

export const isSameService = (a: Pod, b: Pod): boolean =>
  a.metadata.namespace === b.metadata.namespace &&
  Object.values(stackLabels).every((key) => a.metadata.labels?.[key] === b.metadata.labels?.[key]);

/** Waits while `findObstacle` names something, and while the container is wanted. */
export async function waitWhile(
  services: PodServices,
  order: StartRequest,
  findObstacle: () => string | undefined,
): Promise<void> {
  const obstacle = findObstacle();
  if (obstacle) services.event(order.pod, 'Normal', 'WaitingForVolume', `Waiting for ${obstacle}`);
  while (findObstacle() && order.wanted()) await sleep(services.clock, POLL_MS);
}

/** Lasts for at most the others' grace periods. Throws ContainerConfigError for a replica that must not start. */
export async function waitForEarlierWriters(
  services: PodServices,
  order: StartRequest,
  image: ImageInfo,
): Promise<void> {
  const { pod } = order;
  const storage = writableStorageOf(pod);
  const mayInherit = Boolean(image.volumes?.length) || replicaMountsOf(pod.spec).length > 0;
  const sharesData = (other: Pod) =>
    overlaps(storage, writableStorageOf(other)) || (mayInherit && isSameService(pod, other));
  await waitWhile(services, order, () => {
    if (mayInherit && services.hasOrphans()) return 'orphaned pods to stop';
    const earlier = [...services.workers()].find((one) => one.terminating && !one.stopped && sharesData(one.pod));
    return earlier && 'an earlier pod that writes to the same volume to stop';
  });
  const claim = storage.find((path) => !path.startsWith('/') && isAnonymousClaim(path.split('/')[1]!));
  if (claim && order.wanted() && !isFirstReplica(services, pod))
    throw new ContainerConfigError(
      `another replica uses the anonymous volume ${claim}: set the number of replicas in the Compose file, which gives each its own`,
    );
}

/** After `kubectl scale`, the replica that has started stays the only one. Otherwise it is the first that was admitted. */
function isFirstReplica(services: PodServices, pod: Pod): boolean {
  const replicas = [...services.workers()].filter(
    (one) => !one.stopped && isSameService(pod, one.pod) && controllerOf(one.pod)?.uid === controllerOf(pod)?.uid,
  );
  const first = replicas.find((one) => one.container(pod.spec.containers[0]!.name)) ?? replicas[0];
  return first?.uid === pod.metadata.uid;
}
