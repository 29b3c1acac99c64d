/** Warnings about deprecated and removed PersistentVolume features. */
import type { IPersistentVolume } from '../../api/core-v1.js';
import type { DefaultedObject } from '../input.js';
import { STORAGE_CLASS_ANNOTATION } from '../pod/claim-spec.js';
import { nodeExpressionWarnings } from '../pod/node-label-warnings.js';
import { SPEC } from '../pod/pod-path.js';

export const MOUNT_OPTIONS = 'volume.beta.kubernetes.io/mount-options';

const DEPRECATED = {
  cephfs: 'cephfs: deprecated in v1.28, non-functional in v1.31+',
  photonPersistentDisk: 'photonPersistentDisk: deprecated in v1.11, non-functional in v1.16+',
  scaleIO: 'scaleIO: deprecated in v1.16, non-functional in v1.22+',
  storageos: 'storageOS: deprecated in v1.22, non-functional in v1.25+',
  glusterfs: 'glusterfs: deprecated in v1.25, non-functional in v1.26+',
  rbd: 'rbd: deprecated in v1.28, non-functional in v1.31+',
};

export function persistentVolumeWarnings({
  metadata: { annotations = {} },
  spec,
}: DefaultedObject<IPersistentVolume>): string[] {
  const warnings: string[] = [];
  const note = (key: string, text: string) => {
    if (annotations[key] !== undefined) warnings.push(`metadata.annotations[${key}]: ${text}`);
  };
  note(STORAGE_CLASS_ANNOTATION, 'deprecated since v1.8; use "storageClassName" attribute instead');
  note(MOUNT_OPTIONS, 'deprecated since v1.31; use "mountOptions" attribute instead');
  if (spec.persistentVolumeReclaimPolicy === 'Recycle') {
    const text =
      'The Recycle reclaim policy is deprecated. Instead, the recommended approach is to use dynamic provisioning.';
    warnings.push(`spec.persistentVolumeReclaimPolicy: ${text}`);
  }
  const terms = SPEC.child('nodeAffinity').child('required').child('nodeSelectorTerms');
  spec.nodeAffinity?.required?.nodeSelectorTerms?.forEach((term, i) => {
    warnings.push(...nodeExpressionWarnings(terms.index(i), term));
  });
  for (const field of Object.keys(DEPRECATED) as (keyof typeof DEPRECATED)[])
    if (spec[field]) warnings.push(`spec.${DEPRECATED[field]}`);
  return warnings;
}
