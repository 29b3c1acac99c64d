/**
 * Hides a new object's uid, resourceVersion and creationTimestamp from mutating webhooks and policies, which must
 * neither see nor set them.
 */
import type { KubeObject } from '../../schemas/meta/object.js';

export function withoutIdentity(object: KubeObject): KubeObject {
  const { uid: _, resourceVersion: __, creationTimestamp: ___, ...metadata } = object.metadata;
  return { ...object, metadata: metadata as KubeObject['metadata'] };
}

export function withIdentityOf({ metadata }: KubeObject, changed: KubeObject): KubeObject {
  const { uid, resourceVersion, creationTimestamp } = metadata;
  return { ...changed, metadata: { ...changed.metadata, uid, resourceVersion, creationTimestamp } };
}
