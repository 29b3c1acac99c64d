/**
 * Checks whether a pod references any API object. A pod that a node creates itself must not, or the node could read
 * arbitrary objects. Pure.
 */
import type { Pod, Volume } from '../../meta/object.js';
import { podReferences } from './pod-references.js';

/** The volume sources, and projected volume sources, that reference API objects. */
const SOURCES: readonly (readonly [keyof Volume, string])[] = [
  ['configMap', 'configmaps (via configmap volumes)'],
  ['secret', 'secrets (via secret volumes)'],
  ['csi', 'csidrivers (via CSI volumes)'],
  ['glusterfs', 'endpoints (via glusterFS volumes)'],
  ['persistentVolumeClaim', 'persistentvolumeclaims'],
  ['ephemeral', 'persistentvolumeclaims (via ephemeral volumes)'],
  ['azureFile', 'secrets (via azureFile volumes)'],
];
const PROJECTED = [
  ['configMap', 'configmaps (via projected volumes)'],
  ['secret', 'secrets (via projected volumes)'],
  ['serviceAccountToken', 'serviceaccounts (via projected volumes)'],
  ['clusterTrustBundle', 'clustertrustbundles'],
  ['podCertificate', 'podcertificates'],
] as const;

/** Returns Kubernetes' name for the first resource that the pod references, if any. */
export function findApiReference(pod: Pod): string | undefined {
  const { serviceAccountName, resourceClaims, volumes = [] } = pod.spec;
  if (serviceAccountName) return 'serviceaccounts';
  const references = podReferences(pod);
  if (references.some((key) => key.startsWith('Secret/'))) return 'secrets';
  if (references.some((key) => key.startsWith('ConfigMap/'))) return 'configmaps';
  if (resourceClaims?.length) return 'resourceclaims';
  for (const volume of volumes) {
    const found = SOURCES.find(([field]) => volume[field]);
    if (found) return found[1];
    for (const source of volume.projected?.sources ?? []) {
      const part = PROJECTED.find(([field]) => source[field]);
      if (part) return part[1];
    }
  }
  return undefined;
}
