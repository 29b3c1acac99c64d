/**
 * The scheduling rules for a pod's volumes. https://kubernetes.io/docs/concepts/storage/persistent-volumes/ and
 * …/volumes/
 * Where the pages are not specific, this follows kube-scheduler.
 */
import { claimNameOf, claimOf, claimsOf, classOf, isBound, mountsOf, volumeOf } from './claims.js';
import {
  type Claim,
  type Cluster,
  labelOf,
  labelsOf,
  type Mount,
  namespaceOf,
  type Node,
  type Pod,
  podsOn,
  type Volume,
} from './objects.js';
import { whyUnbound } from './volume-binding.js';
import { hasTooMany } from './volume-limits.js';

export const DISK_TAKEN = 'node(s) had no available disk';
export const CLAIM_TAKEN =
  'node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod';
export const TOO_MANY_VOLUMES = 'node(s) exceed max volume count';
export const OTHER_ZONE = 'node(s) had no available volume zone';
export const NOT_BOUND = 'pod has unbound immediate PersistentVolumeClaims';

/** Returns the mounts of user-created claims. Some rules ignore the claims of ephemeral volumes. */
const ownMountsOf = (pod: Pod): Mount[] => mountsOf(pod).filter((mount) => mount.persistentVolumeClaim !== undefined);

const belongsTo = ({ metadata }: Claim, pod: Pod): boolean =>
  (metadata.ownerReferences ?? []).some(({ uid, controller }) => controller === true && uid === pod.metadata.uid);

function whyUnusable(mount: Mount, pod: Pod, cluster: Cluster): string | undefined {
  const name = claimNameOf(mount, pod);
  if (name === undefined) return undefined;
  const claim = claimOf(mount, pod, cluster);
  if (!claim) return `waiting for ephemeral volume controller to create the persistentvolumeclaim "${name}"`;
  if (claim.status?.phase === 'Lost') {
    return `persistentvolumeclaim "${name}" bound to non-existent persistentvolume "${claim.spec.volumeName ?? ''}"`;
  }
  if (claim.metadata.deletionTimestamp !== undefined) return `persistentvolumeclaim "${name}" is being deleted`;
  if (!mount.ephemeral || belongsTo(claim, pod)) return undefined;
  const namespace = namespaceOf(pod);
  return `PVC ${namespace}/${name} was not created for pod ${namespace}/${pod.metadata.name} (pod is not owner)`;
}

/** Only a claim without a volumeName can wait for its pod to be scheduled. */
const waitsForNode = (claim: Claim, cluster: Cluster): boolean =>
  classOf(claim, cluster)?.volumeBindingMode === 'WaitForFirstConsumer' && !claim.spec.volumeName;

/** Returns why the pod is rejected before any node is considered, or undefined if it is not. */
export function refusal(pod: Pod, cluster: Cluster): string | undefined {
  const missing = ownMountsOf(pod).find((mount) => !claimOf(mount, pod, cluster));
  if (missing) return `persistentvolumeclaim "${claimNameOf(missing, pod)}" not found`;
  const unusable = mountsOf(pod).flatMap((mount) => whyUnusable(mount, pod, cluster) ?? []);
  if (unusable.length > 0) return unusable[0];
  const isOverdue = (claim: Claim) => !isBound(claim) && !waitsForNode(claim, cluster);
  if (claimsOf(pod, cluster).some(isOverdue)) return NOT_BOUND;
  const own = ownMountsOf(pod).map((mount) => claimOf(mount, pod, cluster)!);
  const orphan = own.find((claim) => isBound(claim) && !volumeOf(claim, cluster));
  return orphan && `persistentvolume "${orphan.spec.volumeName}" not found`;
}

/** Two pods on one node may share a disk if both mount it read-only, but never an AWS EBS volume. */
function collide(a: Mount, b: Mount): boolean {
  const bothRead = (one: { readonly readOnly?: boolean }, other: { readonly readOnly?: boolean }) =>
    one.readOnly === true && other.readOnly === true;
  if (a.awsElasticBlockStore && b.awsElasticBlockStore) {
    return a.awsElasticBlockStore.volumeID === b.awsElasticBlockStore.volumeID;
  }
  if (a.gcePersistentDisk && b.gcePersistentDisk) {
    return (
      a.gcePersistentDisk.pdName === b.gcePersistentDisk.pdName && !bothRead(a.gcePersistentDisk, b.gcePersistentDisk)
    );
  }
  if (a.iscsi && b.iscsi) return a.iscsi.iqn === b.iscsi.iqn && !bothRead(a.iscsi, b.iscsi);
  if (a.rbd && b.rbd) return isSameImage(a.rbd, b.rbd) && !bothRead(a.rbd, b.rbd);
  return false;
}

type Image = NonNullable<Mount['rbd']>;

/** Two RBD volumes are in the same Ceph cluster if they share a monitor. */
const isSameImage = (a: Image, b: Image): boolean =>
  a.image === b.image && (a.pool ?? 'rbd') === (b.pool ?? 'rbd') && a.monitors.some((one) => b.monitors.includes(one));

function isDiskTaken(pod: Pod, node: Node, cluster: Cluster): boolean {
  const others = podsOn(node, cluster, pod).flatMap(mountsOf);
  return mountsOf(pod).some((mount) => others.some((other) => collide(mount, other)));
}

/** ReadWriteOncePod allows one pod in the whole cluster, so a conflict rejects every node. */
function isClaimTaken(pod: Pod, cluster: Cluster): boolean {
  const others = cluster.nodes
    .flatMap((node) => podsOn(node, cluster, pod))
    .filter((other) => namespaceOf(other) === namespaceOf(pod));
  const used = new Set(others.flatMap(ownMountsOf).map((mount) => mount.persistentVolumeClaim?.claimName));
  return ownMountsOf(pod).some(
    (mount) =>
      claimOf(mount, pod, cluster)?.spec.accessModes.includes('ReadWriteOncePod') &&
      used.has(mount.persistentVolumeClaim?.claimName),
  );
}

/** The topology labels of volumes, each with the label that a node may have instead. */
const PLACES = [
  ['topology.kubernetes.io/zone', 'topology.kubernetes.io/zone'],
  ['topology.kubernetes.io/region', 'topology.kubernetes.io/region'],
  ['failure-domain.beta.kubernetes.io/zone', 'topology.kubernetes.io/zone'],
  ['failure-domain.beta.kubernetes.io/region', 'topology.kubernetes.io/region'],
] as const;

function isElsewhere(volume: Volume, node: Node): boolean {
  const labels = labelsOf(node);
  if (PLACES.every(([key]) => labelOf(labels, key) === undefined)) return false;
  return PLACES.some(([key, newer]) => {
    const places = labelOf(labelsOf(volume), key)?.split('__');
    // A list with an empty element is invalid, and is ignored.
    if (!places || places.includes('')) return false;
    const place = labelOf(labels, key) ?? labelOf(labels, newer);
    return place === undefined || !places.includes(place);
  });
}

function isInOtherZone(pod: Pod, node: Node, cluster: Cluster): boolean {
  const claims = ownMountsOf(pod).flatMap((mount) => claimOf(mount, pod, cluster) ?? []);
  const volumes = claims.flatMap((claim) => volumeOf(claim, cluster) ?? []);
  return volumes.some((volume) => isElsewhere(volume, node));
}

/** Returns the reasons of the first rule that fails. The pod must have passed `refusal`. */
export function whyNoStorage(pod: Pod, node: Node, cluster: Cluster): string[] {
  // Most pods mount nothing, and scanning the whole cluster for each is slow.
  if (mountsOf(pod).length === 0) return [];
  if (isDiskTaken(pod, node, cluster)) return [DISK_TAKEN];
  if (isClaimTaken(pod, cluster)) return [CLAIM_TAKEN];
  if (hasTooMany(pod, node, cluster)) return [TOO_MANY_VOLUMES];
  const unbound = whyUnbound(pod, node, cluster);
  if (unbound.length > 0) return unbound;
  return isInOtherZone(pod, node, cluster) ? [OTHER_ZONE] : [];
}
