/**
 * Resolves a pod's claims, and their volumes and StorageClasses.
 * https://kubernetes.io/docs/concepts/storage/persistent-volumes/
 */
import {
  type Claim,
  type Cluster,
  type Mount,
  namespaceOf,
  type Pod,
  type StorageClass,
  type Volume,
} from './objects.js';

export const mountsOf = ({ spec }: Pod): readonly Mount[] => spec.volumes ?? [];

/** An ephemeral volume's claim is named after the pod and the volume. */
export const claimNameOf = ({ name, persistentVolumeClaim, ephemeral }: Mount, pod: Pod): string | undefined =>
  persistentVolumeClaim?.claimName ?? (ephemeral ? `${pod.metadata.name}-${name}` : undefined);

export function claimOf(mount: Mount, pod: Pod, cluster: Cluster): Claim | undefined {
  const name = claimNameOf(mount, pod);
  return cluster.claims?.find((claim) => claim.metadata.name === name && namespaceOf(claim) === namespaceOf(pod));
}

/** Returns the claims in the order of the pod's volumes, omitting those that do not exist. */
export const claimsOf = (pod: Pod, cluster: Cluster): Claim[] =>
  mountsOf(pod).flatMap((mount) => claimOf(mount, pod, cluster) ?? []);

/** The legacy annotation takes precedence over the field. */
export const classNameOf = ({ metadata, spec }: Claim | Volume): string =>
  metadata.annotations?.['volume.beta.kubernetes.io/storage-class'] ?? spec.storageClassName ?? '';

export const classOf = (claim: Claim, cluster: Cluster): StorageClass | undefined =>
  cluster.classes?.find(({ metadata }) => metadata.name === classNameOf(claim));

export const volumeOf = ({ spec }: Claim, cluster: Cluster): Volume | undefined =>
  cluster.volumes?.find(({ metadata }) => metadata.name === spec.volumeName);

/** Naming a volume is not enough: a claim is bound only once the controller has annotated it. */
export const isBound = ({ metadata, spec }: Claim): boolean =>
  Boolean(spec.volumeName) && metadata.annotations?.['pv.kubernetes.io/bind-completed'] !== undefined;
