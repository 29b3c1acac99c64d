/**
 * What a pod's volumes say of where it may run. https://kubernetes.io/docs/concepts/storage/persistent-volumes/ and …/volumes/
 * Where the pages leave it open, it is as kube-scheduler does.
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

/** Mounts of claims that people made: some rules don't look at those that are made for one pod. */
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

/** Only a claim that names no volume yet can wait for its pod to have a node. */
const waitsForNode = (claim: Claim, cluster: Cluster): boolean =>
  classOf(claim, cluster)?.volumeBindingMode === 'WaitForFirstConsumer' && !claim.spec.volumeName;

/** Why no node is even looked at; undefined where the nodes decide. */
export function refusal(pod: Pod, cluster: Cluster): string | undefined {
  const missing = ownMountsOf(pod).find((mount) => !claimOf(mount, pod, cluster));
  if (missing) return `persistentvolumeclaim "${claimNameOf(missing, pod)}" not found`;
  const unusable = mountsOf(pod).flatMap((mount) => whyUnusable(mount, pod, cluster) ?? []);
  if (unusable.length > 0) return unusable[0];
  const isExceeded = (claim: Claim) => !isBound(claim) && !waitsForNode(claim, cluster);
  if (claimsOf(pod, cluster).some(isExceeded)) return NOT_BOUND;
  const own = ownMountsOf(pod).map((mount) => claimOf(mount, pod, cluster)!);
  const orphan = own.find((claim) => isBound(claim) && !volumeOf(claim, cluster));
  return orphan && `persistentvolume "${orphan.spec.volumeName}" not found`;
}

/** Two pods on one node may share a disk if both only read it; one of Amazon's never. */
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

/** One monitor in common makes it the same cluster. */
const isSameImage = (a: Image, b: Image): boolean =>
  a.image === b.image && (a.pool ?? 'rbd') === (b.pool ?? 'rbd') && a.monitors.some((one) => b.monitors.includes(one));

function isDiskTaken(pod: Pod, node: Node, cluster: Cluster): boolean {
  const others = podsOn(node, cluster, pod).flatMap(mountsOf);
  return mountsOf(pod).some((mount) => others.some((other) => collide(mount, other)));
}

/** One pod at a time in the whole cluster, so that every node objects. */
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

/** Labels of volumes, and what a node may have in their stead. */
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
    // A list with a gap in it is no list, and says nothing.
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

/** The reasons of the first rule that objects, if `refusal` had none. */
export function whyNoStorage(pod: Pod, node: Node, cluster: Cluster): string[] {
  // Most pods mount nothing, and looking through the whole cluster for each of them takes long.
  if (mountsOf(pod).length === 0) return [];
  if (isDiskTaken(pod, node, cluster)) return [DISK_TAKEN];
  if (isClaimTaken(pod, cluster)) return [CLAIM_TAKEN];
  if (hasTooMany(pod, node, cluster)) return [TOO_MANY_VOLUMES];
  const unbound = whyUnbound(pod, node, cluster);
  if (unbound.length > 0) return unbound;
  return isInOtherZone(pod, node, cluster) ? [OTHER_ZONE] : [];
}
