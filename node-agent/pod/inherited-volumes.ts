/** Passes the data in an image's VOLUME paths from a stack's pod to the service's next pod, or to a new claim. */
import type { VolumeDirectory } from '../../schemas/messages/node-link.js';
import type { Pod } from '../../schemas/meta/object.js';
import { anonymousClaimName, anonymousClaimPrefix, hashOf } from '../../schemas/stacks/object-names.js';
import { stackAnnotations, stackOf } from '../../schemas/stacks/stack-labels.js';
import type { Mount } from '../containers/container-runtime.js';
import type { PodVolumes } from '../volumes/pod-volumes.js';
import { directoryNameOf, formatOwner, type RetainedVolume, type VolumeOwner } from '../volumes/unclaimed-names.js';
import type { StartRequest } from './container-starter.js';
import { isSameService, waitWhile } from './earlier-writers.js';
import type { PodServices } from './pod-services.js';
import { parseTime } from '../../schemas/meta/time.js';

const serviceOf = ({ metadata }: Pod): string => metadata.annotations?.[stackAnnotations.service] ?? '';

const ownerOf = (services: PodServices, pod: Pod): VolumeOwner => ({
  namespace: pod.metadata.namespace!,
  scope: services.namespaceUidOf(pod.metadata.uid) ?? String(parseTime(pod.metadata.creationTimestamp)),
  stackHash: hashOf(stackOf(pod)!, 16),
});

/** Decides whether the directories outlive the pod. */
export async function recordVolumeOwner(services: PodServices, pod: Pod): Promise<void> {
  const { uid, annotations } = pod.metadata;
  const { unclaimed } = services.volumes;
  if (!unclaimed || stackOf(pod) === undefined) return;
  const owner = ownerOf(services, pod);
  const isDiscarded = annotations?.[stackAnnotations.discardVolumes] === uid;
  await unclaimed.setOwner(uid, isDiscarded ? undefined : owner);
  if (isDiscarded) await unclaimed.discard((volume) => formatOwner(volume) === formatOwner(owner));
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
  const findStopped = () => [...services.workers()].filter((other) => other.stopped && isSameService(pod, other.pod));
  const isCleaningUp = () => findStopped().some((other) => !other.reportable || other.pod.metadata.deletionTimestamp);
  await waitWhile(services, order, () => (isCleaningUp() ? 'an earlier pod to be removed' : undefined));
  if (!order.wanted()) return false;
  for (const other of findStopped()) await unclaimed.retain(other.uid);
  for (const path of paths) {
    const name = directoryNameOf(container, path);
    const mount = mounts.find(({ containerPath }) => containerPath === path);
    const claim = anonymousClaimName(serviceOf(pod), path);
    const hasClaim = pod.spec.volumes?.some(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName === claim);
    const isCandidate = (volume: RetainedVolume) => volume.namespace === namespace && volume.name === name;
    if ((mount && !hasClaim) || !unclaimed.retained().some(isCandidate)) continue;
    await waitWhile(services, order, () => (services.namespaceUidOf(uid) ? undefined : 'the control plane'));
    if (!order.wanted()) return false;
    await recordVolumeOwner(services, pod);
    await unclaimed.reconcile(services.findNamespace, isCandidate);
    await unclaimed.inherit(ownerOf(services, pod), name, uid, mount?.hostPath);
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
