/**
 * StorageObjectInUseProtection: adds the finalizers that protect a claim while pods use it, a volume while it is
 * bound, and a VolumeAttributesClass while either names it.
 */
import type { KubeObject } from '../../schemas/meta/object.js';
import {
  CLAIM_PROTECTION,
  VOLUME_PROTECTION,
  ATTRIBUTES_CLASS_PROTECTION,
  ATTRIBUTES_CLASSES,
} from '../../schemas/kinds/storage/storage-admission.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';

const FINALIZERS: Readonly<Record<string, string>> = {
  persistentvolumeclaims: CLAIM_PROTECTION,
  persistentvolumes: VOLUME_PROTECTION,
  [ATTRIBUTES_CLASSES]: ATTRIBUTES_CLASS_PROTECTION,
};

export const storageObjectInUseProtection: AdmissionPlugin = {
  name: 'StorageObjectInUseProtection',
  handles: ({ definition, operation, subresource }) =>
    FINALIZERS[definition.type] !== undefined && operation === 'CREATE' && subresource === '',
  change: ({ definition, object }) => object && protectedBy(object, FINALIZERS[definition.type]!),
};

function protectedBy(object: KubeObject, finalizer: string): KubeObject {
  const { finalizers = [] } = object.metadata;
  if (finalizers.includes(finalizer)) return object;
  return { ...object, metadata: { ...object.metadata, finalizers: [...finalizers, finalizer] } };
}
