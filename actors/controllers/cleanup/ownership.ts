/** Predicates on owner references and finalizers, for garbage collection. Pure. */
import type { PropagationPolicy } from '../../../schemas/messages/resource.js';
import type { OwnerReference, OwnershipInfo } from '../../../schemas/meta/object.js';

export const FOREGROUND = 'foregroundDeletion';
export const ORPHAN = 'orphan';

export const isTerminating = ({ deletionTimestamp }: OwnershipInfo): boolean => deletionTimestamp !== undefined;

export const hasFinalizer = ({ finalizers }: OwnershipInfo, finalizer: string): boolean =>
  finalizers?.includes(finalizer) ?? false;

/** Whether the object has owners, or is terminating with an orphan or foreground finalizer. */
export const needsCollection = (item: OwnershipInfo): boolean =>
  Boolean(item.ownerReferences?.length) ||
  (isTerminating(item) && (hasFinalizer(item, ORPHAN) || hasFinalizer(item, FOREGROUND)));

/** Whether a change is irrelevant to garbage collection. Most changes affect only the status. */
export function isIrrelevantChange(before: OwnershipInfo, after: OwnershipInfo): boolean {
  return (
    before.uid === after.uid &&
    isTerminating(before) === isTerminating(after) &&
    before.finalizers?.length === after.finalizers?.length &&
    (before.finalizers?.every((name, i) => name === after.finalizers?.[i]) ?? true) &&
    sameOwners(before.ownerReferences, after.ownerReferences)
  );
}

/** Whether the item blocks the owner's foreground deletion. */
export const blocksOwnerDeletion = (item: OwnershipInfo, ownerUid: string): boolean =>
  item.ownerReferences?.some(({ uid, blockOwnerDeletion }) => uid === ownerUid && blockOwnerDeletion === true) ?? false;

export function policyOf(item: OwnershipInfo): PropagationPolicy {
  if (hasFinalizer(item, ORPHAN)) return 'Orphan';
  return hasFinalizer(item, FOREGROUND) ? 'Foreground' : 'Background';
}

export function sameOwners(seen: readonly OwnerReference[] = [], now: readonly OwnerReference[] = []): boolean {
  if (seen.length !== now.length) return false;
  return seen.every(({ uid, blockOwnerDeletion }, i) => {
    const other = now[i];
    return other?.uid === uid && other.blockOwnerDeletion === blockOwnerDeletion;
  });
}
