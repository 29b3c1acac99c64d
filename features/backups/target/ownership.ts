/**
 * Decides whether a cluster owns its target. It does as long as nobody else has written the newest entry. That one rule
 * finds a takeover, a clone of the machine, and a disk that was reverted to an earlier state. Pure.
 */
import type { Position, TargetHead } from '../../../schemas/backups/backup-policy.js';
import { comparePositions, ORIGIN } from '../../../schemas/backups/snapshot-order.js';
import type { TargetEntry, TargetState } from '../../../schemas/messages/backup-jobs.js';

type TargetEnd = Pick<TargetState, 'targetId' | 'newest'>;

/** The snapshot of a cancelled run can arrive after the next runs have begun. */
const TAGS_MAX = 10;

/** The head of a cluster that continues after the target's newest entry. */
export function headAt({ targetId, newest }: TargetEnd): TargetHead {
  const position = newest?.position ?? ORIGIN;
  return { targetId, position, follows: position, tags: [] };
}

const headIn = (head: TargetHead | undefined, targetId: string): TargetHead =>
  head?.targetId === targetId ? head : headAt({ targetId });

/** Returns the target's newest entry if this cluster neither wrote it nor has accepted it. */
export function findForeignEntry(
  head: TargetHead | undefined,
  { targetId, newest }: TargetEnd,
): TargetEntry | undefined {
  const { tags, follows } = headIn(head, targetId);
  if (!newest || tags.includes(newest.tag)) return undefined;
  return comparePositions(newest.position, follows) > 0 ? newest : undefined;
}

/** The position that `advanceHead` gives next. */
export function nextPosition(head: TargetHead | undefined, targetId: string): Position {
  const before = headIn(head, targetId);
  return { term: before.position.term, sequence: before.position.sequence + 1 };
}

/** Gives the next position to the start of a run, or to a snapshot of the cluster. */
export function advanceHead(head: TargetHead | undefined, { targetId, newest }: TargetEnd, tag: string): TargetHead {
  const others = headIn(head, targetId).tags.filter((one) => one !== tag);
  return {
    targetId,
    position: nextPosition(head, targetId),
    follows: newest?.position ?? ORIGIN,
    tags: [...others, tag].slice(-TAGS_MAX),
  };
}

export const describeForeignEntry = ({ installation, time }: TargetEntry, ownInstallation: string): string =>
  installation === ownInstallation
    ? `a clone of this machine wrote to the backup target at ${time}, or this machine's disk was reverted to an earlier state`
    : `a second copy of this cluster has taken over the backup target, and wrote to it at ${time}`;
