import type { KubeObject } from '../../schemas/meta/object.js';

/** kubectl's copy of the applied manifest. It is long, and for a Secret it contains the values. */
export const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

export function withoutLastApplied(object: KubeObject): KubeObject {
  const { [LAST_APPLIED]: _, ...rest } = object.metadata.annotations ?? {};
  const { annotations: __, ...metadata } = object.metadata;
  return { ...object, metadata: Object.keys(rest).length > 0 ? { ...metadata, annotations: rest } : metadata };
}
