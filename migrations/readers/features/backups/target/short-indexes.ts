/** The index of a snapshot of release 0.2.0 has no `details`, `heldKeep` and `volumes`. Pure. */
import type { SnapshotIndex } from '../../../../../features/backups/target/snapshot-index.js';
import type { NamespaceIdentity, Retention } from '../../../../../schemas/backups/backup-policy.js';

/**
 * Compares two indexes by the namespaces' names if one has no UIDs, and otherwise returns undefined. Only its creation
 * time then shows that a namespace is a new one with the same name.
 */
export function findLostWithoutUids(
  index: SnapshotIndex,
  time: string,
  next: SnapshotIndex,
): NamespaceIdentity[] | undefined {
  if (index.details && next.details) return undefined;
  const remaining = new Set(next.namespaces);
  for (const { name, created } of next.details ?? []) if (created > time) remaining.delete(name);
  return index.namespaces.filter((name) => !remaining.has(name)).map((name) => ({ name }));
}

/** The retention under which the target's snapshots were kept. */
export const heldKeepOf = ({ heldKeep, keep }: SnapshotIndex): Retention | undefined => heldKeep ?? keep;
