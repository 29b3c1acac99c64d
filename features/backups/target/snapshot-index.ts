/** The files of a cluster snapshot, and what its index says about namespaces. */
import { findLostWithoutUids } from '../../../migrations/readers/features/backups/target/short-indexes.js';
import type { NamespaceIdentity, Retention } from '../../../schemas/backups/backup-policy.js';
import type { Restic } from '../restic/restic.js';
import type { KubeObject } from '../../../schemas/meta/object.js';

/** The names in a snapshot, beside the manifests directory. Each namespace has a file with one object in each line. */
export const LAYOUT = { root: 'cluster', backup: 'backup', index: 'index.json', namespaces: 'namespaces' } as const;

export interface IndexedNamespace {
  readonly name: string;
  readonly uid: string;
  readonly created: string;
  /** False if it is empty, or is being deleted or restored. */
  readonly isRestorable: boolean;
}

export interface SnapshotIndex {
  readonly namespaces: readonly string[];
  /** The types that the namespaces' files may lack. The backup file has them. */
  readonly unlisted: readonly string[];
  /** The PersistentVolumes that are Released or not built in. */
  readonly volumes?: readonly KubeObject[];
  /** The policy's retention at that time. */
  readonly keep?: Retention | undefined;
  /** The retention in effect, which may have been longer. */
  readonly heldKeep?: Retention | undefined;
  readonly details?: readonly IndexedNamespace[];
}

export const readIndex = async (restic: Restic, id: string): Promise<SnapshotIndex> =>
  JSON.parse(await restic.read(id, `/${LAYOUT.root}/${LAYOUT.index}`));

export const restorableUids = ({ details = [] }: SnapshotIndex): Set<string> =>
  new Set(details.filter(({ isRestorable }) => isRestorable).map(({ uid }) => uid));

/** Returns the namespaces that can be restored from `index`, which was made at `time`, but not from `next`. Pure. */
export function findLostNamespaces(index: SnapshotIndex, time: string, next: SnapshotIndex): NamespaceIdentity[] {
  return findLostWithoutUids(index, time, next) ?? findLostByUid(index, next);
}

function findLostByUid({ details = [] }: SnapshotIndex, next: SnapshotIndex): NamespaceIdentity[] {
  const remaining = restorableUids(next);
  return details
    .filter(({ uid, isRestorable }) => isRestorable && !remaining.has(uid))
    .map(({ name, uid }) => ({ name, uid }));
}
