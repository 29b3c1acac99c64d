/** The finalizers of Kubernetes' StorageObjectInUseProtection. */

/** Blocks deletion of a claim while pods use it. */
export const CLAIM_PROTECTION = 'kubernetes.io/pvc-protection';
/** Blocks deletion of a volume while it is bound to a claim. */
export const VOLUME_PROTECTION = 'kubernetes.io/pv-protection';
export const ATTRIBUTES_CLASS_PROTECTION = 'kubernetes.io/vac-protection';
export const ATTRIBUTES_CLASSES = 'volumeattributesclasses.storage.k8s.io';
