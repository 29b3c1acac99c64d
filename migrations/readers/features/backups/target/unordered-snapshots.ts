/** Release 0.2.0 gave the snapshots of the cluster no position, so only their times order them. Pure. */
import type { ObjectsSnapshot } from '../../../../../schemas/backups/backup-policy.js';
import { shortId } from '../../../../../schemas/backups/snapshot-order.js';
import { parseTime } from '../../../../../schemas/meta/time.js';

/** Puts the snapshots without a position first, in the given order of their times, and has `order` sort the others. */
export const withUnorderedFirst = (
  snapshots: readonly ObjectsSnapshot[],
  order: (positioned: ObjectsSnapshot[]) => ObjectsSnapshot[],
): ObjectsSnapshot[] => [
  ...snapshots.filter(({ position }) => !position),
  ...order(snapshots.filter(({ position }) => position)),
];

/** Returns why the last of these snapshots, which are in order, may not be the cluster's last backup. */
export function findRollbackDoubts(snapshots: readonly ObjectsSnapshot[]): string[] {
  const last = snapshots.at(-1);
  const unordered = snapshots.findLast(({ position }) => !position);
  if (!last || !unordered || !(parseTime(unordered.time) > parseTime(last.time))) return [];
  return [
    `the snapshot ${shortId(unordered)} has a later time (${unordered.time}), but release 0.2.0 wrote it, which may have been a replaced cluster. If you had rolled back to that release, select it with --snapshot`,
  ];
}
