/** Finds the volumes that match a claim, and the best among them. Pure. */
import { storageClassOf } from '../../../schemas/kinds/pod/claim-spec.js';
import { matchesSelector } from '../../../schemas/meta/label-selector.js';
import type { PersistentVolume, PersistentVolumeClaim } from '../../../schemas/meta/object.js';
import { compareQuantities } from '../../../schemas/meta/quantity.js';

const FILE_SYSTEM = 'Filesystem';

type Sizes = Readonly<Record<string, string | number>> | undefined;
const sizeOf = (sizes: Sizes): string | number => sizes?.['storage'] ?? '0';

/** Whether the volume is bound or pre-bound to the claim. */
export function isHeldFor({ spec: { claimRef } }: PersistentVolume, { metadata }: PersistentVolumeClaim): boolean {
  if (!claimRef || claimRef.name !== metadata.name || claimRef.namespace !== metadata.namespace) return false;
  return !claimRef.uid || claimRef.uid === metadata.uid;
}

/** Returns Kubernetes' message for why the volume cannot satisfy the claim, or undefined. Ignores the class. */
export function checkVolumeSatisfiesClaim(
  { metadata, spec }: PersistentVolume,
  { spec: wanted }: PersistentVolumeClaim,
) {
  if (metadata.deletionTimestamp) return `the volume is marked for deletion ${JSON.stringify(metadata.name)}`;
  if (compareQuantities(sizeOf(spec.capacity), sizeOf(wanted.resources?.requests)) < 0)
    return 'requested PV is too small';
  if ((spec.volumeMode ?? FILE_SYSTEM) !== (wanted.volumeMode ?? FILE_SYSTEM)) return 'incompatible volumeMode';
  if ((spec.volumeAttributesClassName ?? '') !== (wanted.volumeAttributesClassName ?? '')) {
    return 'volumeAttributesClassName does not match';
  }
  if (!wanted.accessModes?.every((mode) => spec.accessModes?.includes(mode))) return 'incompatible accessMode';
  return undefined;
}

/** Like `checkVolumeSatisfiesClaim`, for a volume that is not pre-bound to the claim: the class must match too. */
export function checkVolumeMatchesClaim(volume: PersistentVolume, claim: PersistentVolumeClaim): string | undefined {
  if (storageClassOf(volume) !== storageClassOf(claim)) return 'storageClassName does not match';
  return checkVolumeSatisfiesClaim(volume, claim);
}

/** Whether a claim that names no volume may get this one. */
export function isMatch(volume: PersistentVolume, claim: PersistentVolumeClaim): boolean {
  const { selector } = claim.spec;
  if (selector && !matchesSelector(selector as never, volume.metadata.labels)) return false;
  return checkVolumeMatchesClaim(volume, claim) === undefined;
}

/** Prefers fewer access modes, then smaller capacity, to leave the more capable volumes for other claims. */
function compare({ spec: a }: PersistentVolume, { spec: b }: PersistentVolume): number {
  const modes = (a.accessModes?.length ?? 0) - (b.accessModes?.length ?? 0);
  return modes || compareQuantities(sizeOf(a.capacity), sizeOf(b.capacity));
}

/** Returns the best of the given matching volumes. */
export const bestMatch = (volumes: readonly PersistentVolume[]): PersistentVolume | undefined =>
  volumes.reduce<PersistentVolume | undefined>(
    (best, volume) => (best && compare(best, volume) <= 0 ? best : volume),
    undefined,
  );
