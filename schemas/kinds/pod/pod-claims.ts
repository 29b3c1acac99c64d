/** The PersistentVolumeClaims that a pod mounts. Pure. */
import type { MountedClaim } from '../../messages/auction.js';
import type { Pod, Volume } from '../../meta/object.js';

/**
 * The name of the claim behind a volume; undefined if there is none. The claim of a generic ephemeral volume is named
 * after its pod.
 */
export function claimNameOf({ metadata }: Pod, volume: Volume): string | undefined {
  return volume.persistentVolumeClaim?.claimName ?? (volume.ephemeral && `${metadata.name}-${volume.name}`);
}

export function claimsOf(pod: Pod): MountedClaim[] {
  return (pod.spec.volumes ?? []).flatMap((volume): MountedClaim | [] => {
    const name = claimNameOf(pod, volume);
    if (name === undefined) return [];
    return { key: `${pod.metadata.namespace}/${name}`, ...(volume.ephemeral ? { isEphemeral: true } : {}) };
  });
}
