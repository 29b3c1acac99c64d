/**
 * Lists every object that a pod references, and that its node may therefore read, as keys like
 * `<Kind>/<namespace>/<name>`. Pure.
 */
import type { Pod, Volume } from '../../meta/object.js';
import { claimsOf } from './pod-claims.js';
import { referencedConfig } from './pod-config-references.js';

/** Returns the Secret with the credentials of a volume's driver. */
function secretOf(volume: Volume): string | undefined {
  const { azureFile, cephfs, cinder, csi, flexVolume, iscsi, rbd, scaleIO, storageos } = volume;
  const other = cephfs ?? cinder ?? flexVolume ?? iscsi ?? rbd ?? scaleIO ?? storageos;
  return azureFile?.secretName ?? csi?.nodePublishSecretRef?.name ?? other?.secretRef?.name;
}

/** Returns the names of the pod's ResourceClaims. Those generated from a template are listed in the pod's status. */
function deviceClaims({ spec, status }: Pod): string[] {
  const made = [...(status?.resourceClaimStatuses ?? []), ...(spec.resourceClaims ?? [])];
  const names = made.map(({ resourceClaimName }) => resourceClaimName);
  return [...names, status?.extendedResourceClaimStatus?.resourceClaimName].flatMap((name) => name || []);
}

export function podReferences(pod: Pod): string[] {
  const { metadata, spec } = pod;
  const named = (kind: string, names: readonly string[]) =>
    names.map((name) => `${kind}/${metadata.namespace}/${name}`);
  return [
    ...referencedConfig(pod),
    ...named(
      'Secret',
      (spec.volumes ?? []).flatMap((volume) => secretOf(volume) || []),
    ),
    ...named('ServiceAccount', spec.serviceAccountName ? [spec.serviceAccountName] : []),
    ...named('ResourceClaim', deviceClaims(pod)),
    ...claimsOf(pod).map(({ key }) => `PersistentVolumeClaim/${key}`),
  ];
}
