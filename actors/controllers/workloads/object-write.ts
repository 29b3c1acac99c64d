/** A workload's writes other than creating and deleting pods: revisions, claims, and pod labels and finalizers. */
import type { Draft, ResourceClient } from '../../../runtime/writes/resource-client.js';
import { type KubeObject, keyOfObject, type ObjectKey } from '../../../schemas/meta/object.js';
import { inBatches } from '../in-batches.js';
import { unlessGone } from '../write-errors.js';

/** Identifies an object from a view. */
export interface Identity {
  readonly key: ObjectKey;
  readonly uid: string;
}

export type ObjectWrite =
  | { readonly type: string; readonly create: Draft }
  /** Rejected if the object has changed since it was observed. */
  | { readonly type: string; readonly replace: KubeObject }
  /** `by` is a strategic merge patch. If `resourceVersion` is given, it is a precondition. */
  | { readonly type: string; readonly patch: Identity; readonly by: object; readonly resourceVersion?: string }
  | { readonly type: string; readonly remove: KubeObject };

/**
 * Safe to repeat. Patching or deleting a missing object is no error. Creating an existing one rejects, and the next
 * reconcile observes it.
 */
export function writeObjects(client: ResourceClient, writes: readonly ObjectWrite[]): Promise<void> {
  return inBatches(writes, (write) => {
    if ('create' in write) return client.create(write.type, write.create);
    if ('replace' in write) return client.replace(write.type, write.replace);
    if ('patch' in write) return applyPatch(client, write);
    const { metadata } = write.remove;
    return unlessGone(client.delete(write.type, keyOfObject(write.remove), { preconditions: { uid: metadata.uid } }));
  });
}

function applyPatch(client: ResourceClient, write: Extract<ObjectWrite, { patch: unknown }>): Promise<boolean> {
  const { type, patch, by, resourceVersion } = write;
  const preconditions = { uid: patch.uid, ...(resourceVersion !== undefined && { resourceVersion }) };
  const made = client.patch(type, patch.key, { patchType: 'strategic', patch: by, target: '', preconditions });
  return unlessGone(made, resourceVersion === undefined ? undefined : [404]);
}
