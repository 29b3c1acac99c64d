/** The garbage collector's writes. All are idempotent, and a missing object is not an error. */
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import type { PropagationPolicy } from '../../../schemas/messages/resource.js';
import type { KubeObject, OwnershipInfo } from '../../../schemas/meta/object.js';
import { unlessGone } from '../write-errors.js';
import { sameOwners } from './ownership.js';

/** An object from a view, with its type. */
export interface Dependent {
  readonly type: string;
  readonly item: OwnershipInfo;
}

type Metadata = KubeObject['metadata'];

/** `change` returns undefined if no write is needed. */
async function changeMetadata(
  client: ResourceClient,
  { type, item: { key, uid } }: Dependent,
  change: (metadata: Metadata) => Partial<Metadata> | undefined,
): Promise<void> {
  const changed = (object: KubeObject): KubeObject | undefined => {
    const changes = change(object.metadata);
    return changes && { ...object, metadata: { ...object.metadata, ...changes } };
  };
  await unlessGone(client.update(type, key, uid, changed));
}

export const dropFinalizer = (client: ResourceClient, owner: Dependent, finalizer: string): Promise<void> =>
  changeMetadata(client, owner, ({ finalizers }) =>
    finalizers?.includes(finalizer) ? { finalizers: finalizers.filter((name) => name !== finalizer) } : undefined,
  );

/** Removes the owner references whose UIDs are in `lost`. */
export const dropOwners = (client: ResourceClient, dependent: Dependent, lost: ReadonlySet<string>): Promise<void> =>
  changeMetadata(client, dependent, ({ ownerReferences = [] }) => {
    const left = ownerReferences.filter(({ uid }) => !lost.has(uid));
    return left.length === ownerReferences.length ? undefined : { ownerReferences: left };
  });

/** Clears `blockOwnerDeletion` on all of the dependent's owner references. */
export const unblockOwners = (client: ResourceClient, dependent: Dependent): Promise<void> =>
  changeMetadata(client, dependent, ({ ownerReferences = [] }) => ({
    ownerReferences: ownerReferences.map((owner) => ({ ...owner, blockOwnerDeletion: false })),
  }));

/**
 * Deletes the object only if its owners are still the observed ones; a change of owners enqueues it again anyway.
 * Returns false if the delete hit a concurrent change and must be retried.
 */
export async function deleteIfUnchanged(
  client: ResourceClient,
  { type, item: { key, uid, ownerReferences: owners } }: Dependent,
  propagationPolicy: PropagationPolicy,
): Promise<boolean> {
  const now = await client.read(type, key);
  if (!now || now.object.metadata.uid !== uid || now.object.metadata.deletionTimestamp) return true;
  const { ownerReferences, resourceVersion } = now.object.metadata;
  if (!sameOwners(owners, ownerReferences)) return true;
  return unlessGone(client.delete(type, key, { preconditions: { uid, resourceVersion }, propagationPolicy }));
}
