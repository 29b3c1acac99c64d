/** Decides which snapshots a catalog keeps. Pure. */
import type { Catalog, Retention, Snapshot, SnapshotTag } from '../../../schemas/backups/backup-policy.js';
import { findSnapshot } from '../../../schemas/backups/volume-backup.js';
import { parseTime } from '../../../schemas/meta/time.js';

const DAY_MS = 86_400_000;
/** Both bound the size of the object. What is dropped stays in its target. */
const EXPIRED_MAX = 500;
const OF_OTHER_TARGETS_MAX = 100;

/** In UTC. Weeks begin on Monday, three days before the epoch. */
const PERIODS: readonly (readonly [keyof Retention, (time: string) => string | number])[] = [
  ['hourly', (time) => time.slice(0, 13)],
  ['daily', (time) => time.slice(0, 10)],
  ['weekly', (time) => Math.floor((parseTime(time) + 3 * DAY_MS) / (7 * DAY_MS))],
  ['monthly', (time) => time.slice(0, 7)],
  ['yearly', (time) => time.slice(0, 4)],
];

/**
 * Keeps a period's first snapshot, so that backups of damaged data cannot displace it. Only periods with a snapshot
 * count, so an outage or a wrong clock expires nothing more.
 */
function selectKept<S extends Snapshot>(snapshots: readonly S[], keep: Retention): S[] {
  const firsts = PERIODS.flatMap(([name, periodOf]) => {
    const periods = [...Map.groupBy(snapshots, ({ time }) => periodOf(time)).values()].reverse();
    return periods.slice(0, keep[name] ?? 0).map(([first]) => first!);
  });
  return [...firsts, ...snapshots.slice(-(keep.last ?? 1))];
}

export const isSameTag = (a: SnapshotTag, b: SnapshotTag): boolean =>
  a.tag === b.tag && a.repository === b.repository && a.targetId === b.targetId;

/** Also keeps the snapshots that a restore of each of `clusterSnapshots` would use. */
export function addSnapshot<S extends Snapshot>(
  catalog: Catalog<S>,
  added: S,
  keep: Retention,
  clusterSnapshots: readonly Snapshot[] = [],
): Required<Catalog<S>> {
  const all = [...(catalog.snapshots ?? []).filter((one) => !isSameTag(one, added)), added];
  const own = all.filter(({ targetId }) => targetId === added.targetId);
  const kept = new Set([
    ...selectKept(own, keep),
    ...clusterSnapshots.map(({ time }) => findSnapshot(own, parseTime(time))),
    ...all.filter(({ targetId }) => targetId !== added.targetId).slice(-OF_OTHER_TARGETS_MAX),
  ]);
  const snapshots = all.filter((one) => kept.has(one));
  return { snapshots, expired: addExpired({ ...catalog, snapshots }, own) };
}

/** Returns the new `expired`. A tag never expires while the catalog lists a snapshot that has it. */
export function addExpired(
  { snapshots = [], expired = [] }: Catalog<Snapshot>,
  tags: readonly SnapshotTag[],
): SnapshotTag[] {
  return [...expired, ...tags.filter((one) => !expired.some((other) => isSameTag(one, other)))]
    .filter((one) => !snapshots.some((other) => isSameTag(one, other)))
    .map(({ targetId, repository, tag }) => ({ targetId, repository, tag }))
    .slice(-EXPIRED_MAX);
}
