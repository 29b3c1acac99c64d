/**
 * The steps of binding a volume and a claim. Each returns the updated object, or undefined if the step is already done,
 * so that it can be repeated. Pure.
 */
import { ConflictError } from '../../../schemas/errors.js';
import { BIND_COMPLETED, BOUND_BY_CONTROLLER } from '../../../schemas/kinds/storage/volume-annotations.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { KubeObject, PersistentVolume, PersistentVolumeClaim } from '../../../schemas/meta/object.js';
import { isHeldFor } from './volume-match.js';

type ClaimStatus = NonNullable<PersistentVolumeClaim['status']>;

/** Whether the claim is or was bound. It is never bound to another volume. */
export const isCompleted = ({ metadata }: PersistentVolumeClaim): boolean =>
  metadata.annotations?.[BIND_COMPLETED] !== undefined;

export const isBoundByController = ({ metadata }: KubeObject): boolean =>
  metadata.annotations?.[BOUND_BY_CONTROLLER] !== undefined;

/** Adds the annotations. Returns undefined if the object already has them all. */
export function withAnnotations<T extends KubeObject>(
  object: T,
  wanted: Readonly<Record<string, string>>,
): T | undefined {
  const { metadata } = object;
  if (Object.entries(wanted).every(([name, value]) => metadata.annotations?.[name] === value)) return undefined;
  return { ...object, metadata: { ...metadata, annotations: { ...metadata.annotations, ...wanted } } };
}

/** Sets the volume's `claimRef`. Throws ConflictError if another claim got the volume first. */
export function withClaimRef(volume: PersistentVolume, claim: PersistentVolumeClaim): PersistentVolume | undefined {
  const { claimRef } = volume.spec;
  const { namespace, name, uid } = claim.metadata;
  if (claimRef && !isHeldFor(volume, claim)) {
    const about = { group: '', resource: 'persistentvolumes', name: volume.metadata.name };
    throw new ConflictError(about, 'it is bound to another claim');
  }
  if (claimRef?.uid) return undefined;
  const reference = { kind: 'PersistentVolumeClaim', apiVersion: 'v1', namespace, name, uid };
  const held = { ...volume, spec: { ...volume.spec, claimRef: reference } };
  return claimRef ? held : (withAnnotations(held, { [BOUND_BY_CONTROLLER]: 'yes' }) ?? held);
}

/** Undoes the binder's changes. A volume that the user pre-bound to a claim name stays pre-bound. */
export function withoutClaimRef(volume: PersistentVolume): PersistentVolume {
  const { metadata, spec } = volume;
  const { claimRef, ...others } = spec;
  if (!isBoundByController(volume)) {
    const { uid: _, ...reference } = claimRef ?? {};
    return { ...volume, spec: { ...others, claimRef: reference } };
  }
  const { [BOUND_BY_CONTROLLER]: _, ...annotations } = metadata.annotations ?? {};
  return { ...volume, metadata: { ...metadata, annotations }, spec: others };
}

/** Sets the claim's `volumeName`. Throws ConflictError if the claim is bound to another volume. */
export function boundClaim(claim: PersistentVolumeClaim, volumeName: string): PersistentVolumeClaim | undefined {
  const { metadata, spec } = claim;
  if (spec.volumeName === volumeName) return withAnnotations(claim, { [BIND_COMPLETED]: 'yes' });
  if (spec.volumeName) {
    const about = { group: '', resource: 'persistentvolumeclaims', name: metadata.name };
    throw new ConflictError(about, 'it is bound to another volume');
  }
  const bound = { ...claim, spec: { ...spec, volumeName } };
  return withAnnotations(bound, { [BIND_COMPLETED]: 'yes', [BOUND_BY_CONTROLLER]: 'yes' }) ?? bound;
}

/** Sets the capacity only once. Afterwards it is the file system's size, which may lag behind the volume's. */
export function boundStatus(status: ClaimStatus = {}, { spec }: PersistentVolume): ClaimStatus | undefined {
  const { accessModes, capacity, volumeAttributesClassName: attributes } = spec;
  if (status.phase === 'Bound') {
    return deepEqual(status.accessModes, accessModes) ? undefined : { ...status, accessModes };
  }
  const named = attributes === undefined ? {} : { currentVolumeAttributesClassName: attributes };
  return { ...status, phase: 'Bound', accessModes, capacity, ...named };
}
