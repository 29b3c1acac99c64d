/** Passes the data in VOLUME paths and anonymous volumes from a stack's pod to the service's next pod, or to a new claim. */
import type { VolumeDirectory } from '../../schemas/messages/node-link.js';
import type { Pod } from '../../schemas/meta/object.js';
import { anonymousClaimName, anonymousClaimPrefix, hashOf } from '../../schemas/stacks/object-names.js';
import { stackAnnotations, stackOf } from '../../schemas/stacks/stack-labels.js';
import { replicaMountsOf } from '../../schemas/stacks/undeclared-volumes.js';
import type { Mount } from '../containers/container-runtime.js';
import type { PodVolumes } from '../volumes/pod-volumes.js';
import { directoryNameOf, formatOwner, type RetainedVolume, type VolumeOwner } from '../volumes/unclaimed-names.js';
import type { StartRequest } from './container-starter.js';
import { isSameService, waitWhile } from './earlier-writers.js';
import type { PodServices } from './pod-services.js';
import { parseTime } from '../../schemas/meta/time.js';
import { adoptReplicaEmptyDirs } from '../../migrations/readers/node-agent/pod/replica-empty-dirs.js';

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
  await adoptReplicaEmptyDirs(unclaimed, pod);
  if (isDiscarded) await unclaimed.discard((volume) => formatOwner(volume) === formatOwner(owner));
}

/** Returns false if the container is no longer wanted. */
export async function inheritVolumes(
  services: PodServices,
  order: StartRequest,
  imagePaths: readonly string[],
  mounts: readonly Mount[],
): Promise<boolean> {
  const { pod, container } = order;
  const { uid, namespace = '' } = pod.metadata;
  const { unclaimed } = services.volumes;
  const hasClaim = (path: string) =>
    pod.spec.volumes?.some((one) => one.persistentVolumeClaim?.claimName === anonymousClaimName(serviceOf(pod), path));
  const replicaPaths = replicaMountsOf(pod.spec).map(({ mountPath }) => mountPath);
  const paths = new Set([...imagePaths, ...replicaPaths, ...mounts.map((one) => one.containerPath).filter(hasClaim)]);
  if (!unclaimed || paths.size === 0) return true;
  const findStopped = () => [...services.workers()].filter((other) => other.stopped && isSameService(pod, other.pod));
  const isCleaningUp = () => findStopped().some((other) => !other.reportable || other.pod.metadata.deletionTimestamp);
  await waitWhile(services, order, () => (isCleaningUp() ? 'an earlier pod to be removed' : undefined));
  if (!order.wanted()) return false;
  for (const other of findStopped()) await unclaimed.retain(other.uid);
  for (const path of paths) {
    const name = directoryNameOf(container, path);
    const mount = replicaPaths.includes(path) ? undefined : mounts.find(({ containerPath }) => containerPath === path);
    const isCandidate = (volume: RetainedVolume) => volume.namespace === namespace && volume.name === name;
    if ((mount && !hasClaim(path)) || !unclaimed.retained().some(isCandidate)) continue;
    await waitWhile(services, order, () => (services.namespaceUidOf(uid) ? undefined : 'the control plane'));
    if (!order.wanted()) return false;
    await recordVolumeOwner(services, pod);
    await unclaimed.reconcile(services.findNamespace, isCandidate);
    await unclaimed.inherit(ownerOf(services, pod), name, uid, mount?.hostPath);
  }
  return true;
}

/** Points the mounts of a replica's anonymous volumes at directories that outlive the pod. */
export async function redirectReplicaMounts(
  { volumes }: PodServices,
  { pod, container }: StartRequest,
  mounts: Mount[],
): Promise<void> {
  if (!volumes.unclaimed || container.name !== pod.spec.containers[0]!.name) return;
  for (const { name, mountPath } of replicaMountsOf(pod.spec)) {
    const directory = directoryNameOf(container, mountPath);
    await volumes.unclaimed.adopt(pod.metadata.uid, name, directory, { evenIfEmpty: true });
    const index = mounts.findIndex(({ containerPath }) => containerPath === mountPath);
    mounts[index] = { ...mounts[index]!, hostPath: await volumes.createPodDirectory(pod.metadata.uid, directory) };
  }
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
