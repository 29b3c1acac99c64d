/** Passes the data in an image's VOLUME paths from a stack's pod to the service's next pod, or to a new claim. */
import type { VolumeDirectory } from '../../schemas/messages/node-link.js';
import type { Container, Pod } from '../../schemas/meta/object.js';
import { anonymousClaimName, anonymousClaimPrefix, hashOf } from '../../schemas/stacks/object-names.js';
import { stackAnnotations, stackOf } from '../../schemas/stacks/stack-labels.js';
import type { Mount } from '../containers/container-runtime.js';
import type { PodVolumes } from '../volumes/pod-volumes.js';
import type { VolumeOwner } from '../volumes/unclaimed-volumes.js';
import type { StartRequest } from './container-starter.js';
import { isSameService, waitWhile } from './earlier-writers.js';
import type { PodServices } from './pod-services.js';

/** Running pods have directories of this name, so it must not change. */
export const directoryNameOf = ({ name }: Container, path: string): string => `${name}-${hashOf(path, 16)}`;

const serviceOf = ({ metadata }: Pod): string => metadata.annotations?.[stackAnnotations.service] ?? '';

const ownerOf = (pod: Pod, namespaceUid: string): VolumeOwner => ({
  namespace: pod.metadata.namespace!,
  scope: hashOf(`${namespaceUid}/${stackOf(pod)}`, 32),
});

/** Decides whether the directories outlive the pod. Does nothing until the UID of its namespace is known. */
export async function recordVolumeOwner(services: PodServices, pod: Pod): Promise<void> {
  const { uid, annotations } = pod.metadata;
  const namespaceUid = services.namespaceUidOf(uid);
  if (stackOf(pod) === undefined || namespaceUid === undefined) return;
  const isDiscarded = annotations?.[stackAnnotations.discardVolumes] === uid;
  await services.volumes.unclaimed?.setOwner(uid, isDiscarded ? undefined : ownerOf(pod, namespaceUid));
}

/** `paths` are the image's. Returns false if the container is no longer wanted. */
export async function inheritVolumes(
  services: PodServices,
  order: StartRequest,
  paths: readonly string[],
  mounts: readonly Mount[],
): Promise<boolean> {
  const { pod, container } = order;
  const { uid, namespace = '' } = pod.metadata;
  const { unclaimed } = services.volumes;
  if (!unclaimed || paths.length === 0) return true;
  const stopped = [...services.workers()].filter((other) => other.stopped && isSameService(pod, other.pod));
  // Shortly after the agent's start, their owner is not recorded yet.
  const isPending = () =>
    stopped.some(
      (other) => other.reportable && other.pod.metadata.deletionTimestamp && !services.namespaceUidOf(other.uid),
    );
  await waitWhile(services, order, () => (isPending() ? 'the control plane' : undefined));
  for (const other of stopped) await unclaimed.retain(other.uid);
  for (const path of paths) {
    const name = directoryNameOf(container, path);
    const mount = mounts.find(({ containerPath }) => containerPath === path);
    const claim = anonymousClaimName(serviceOf(pod), path);
    const hasClaim = pod.spec.volumes?.some(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName === claim);
    if ((mount && !hasClaim) || !unclaimed.has(namespace, name)) continue;
    await waitWhile(services, order, () => (services.namespaceUidOf(uid) ? undefined : 'the control plane'));
    if (!order.wanted()) return false;
    await recordVolumeOwner(services, pod);
    await unclaimed.inherit(ownerOf(pod, services.namespaceUidOf(uid)!), name, uid, mount?.hostPath);
  }
  return true;
}

/** Creates a claim's directory. That of an anonymous volume gets the data that the service's pod has at its path. */
export async function createClaimDirectory(
  volumes: PodVolumes,
  directory: VolumeDirectory,
  pods: ReadonlyMap<string, Pod>,
): Promise<string> {
  const path = await volumes.createDirectory(directory);
  for (const [uid, pod] of pods) {
    if (pod.metadata.namespace !== directory.namespace || stackOf(pod) === undefined) continue;
    const [before, pathHash] = directory.claim.split(anonymousClaimPrefix(serviceOf(pod)));
    if (before === '' && pathHash?.length === hashOf('').length)
      await volumes.unclaimed?.moveToClaim(uid, `${pod.spec.containers[0]!.name}-${pathHash}`, path);
  }
  return path;
}
