/** Compares snapshots by their positions, and finds them by their IDs. Pure. */
import type { Position } from './backup-policy.js';

/** Precedes every run and takeover. */
export const ORIGIN: Position = { term: 0, sequence: 0 };
/** As restic prints IDs. */
const SHORT_ID_LENGTH = 8;

export const comparePositions = (a: Position = ORIGIN, b: Position = ORIGIN): number =>
  a.term - b.term || a.sequence - b.sequence;

/** The oldest first. Snapshots with equal positions, or without any, keep their order. */
export const inOrder = <S extends { readonly position?: Position | undefined }>(snapshots: readonly S[]): S[] =>
  [...snapshots].sort((a, b) => comparePositions(a.position, b.position));

export const shortId = ({ id }: { readonly id: string }): string => id.slice(0, SHORT_ID_LENGTH);

export const SNAPSHOT_ID_PATTERN = `^[0-9a-f]{${SHORT_ID_LENGTH},64}$`;

/** `prefix` is the start of an ID. Undefined unless exactly one snapshot has it. */
export function findById<S extends { readonly id: string }>(snapshots: readonly S[], prefix: string): S | undefined {
  const found = snapshots.filter(({ id }) => id.startsWith(prefix));
  return found.length === 1 ? found[0] : undefined;
}
