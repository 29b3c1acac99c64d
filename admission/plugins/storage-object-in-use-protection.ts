/**
 * StorageObjectInUseProtection: adds the finalizers that protect a claim while pods use it, and a volume while it is
 * bound.
 */
import type { KubeObject } from '../../schemas/meta/object.js';
import { CLAIM_PROTECTION, VOLUME_PROTECTION } from '../../schemas/kinds/storage/storage-admission.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';

const FINALIZERS: Readonly<Record<string, string>> = {
  persistentvolumeclaims: CLAIM_PROTECTION,
  persistentvolumes: VOLUME_PROTECTION,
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
