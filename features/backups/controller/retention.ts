/** Decides which snapshots a catalog keeps. Pure. */
import type {
  Catalog,
  ObjectsSnapshot,
  Position,
  Retention,
  Snapshot,
  SnapshotTag,
} from '../../../schemas/backups/backup-policy.js';
import { comparePositions } from '../../../schemas/backups/snapshot-order.js';
import { findSnapshot, type VolumeSnapshot } from '../../../schemas/backups/volume-backup.js';
import { parseTime } from '../../../schemas/meta/time.js';

const DAY_MS = 86_400_000;
/** These bound the size of the object. What is dropped stays in its target. */
const EXPIRED_MAX = 500;
const OF_OTHER_TARGETS_MAX = 100;
const OF_EARLIER_CLAIMS_MAX = 200;
const OF_DELETED_NAMESPACES_MAX = 200;
const OF_NAMESPACE_RUNS_MAX = 500;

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

/** Replaces the snapshot of an interrupted attempt. */
export const withSnapshot = <S extends Snapshot>({ snapshots = [] }: Catalog<S>, added: S): S[] => [
  ...snapshots.filter((one) => !isSameTag(one, added)),
  added,
];

const directoryOf = ({ repository }: Snapshot): string => repository.slice(0, repository.lastIndexOf('/') + 1);

/** The snapshots that the copy of a namespace lists are the original's, and only leave the copy's list. */
const isOfEarlierClaim = (one: VolumeSnapshot, newest: VolumeSnapshot): boolean =>
  one.claimUid !== newest.claimUid && one.repository !== newest.repository && directoryOf(one) === directoryOf(newest);

/** The snapshot that a restore of the cluster's snapshot would use. */
function neededBy(cluster: Snapshot, snapshots: readonly VolumeSnapshot[]): VolumeSnapshot | undefined {
  const ordered = snapshots.findLast(({ position }) => position && comparePositions(position, cluster.position) <= 0);
  const unordered = snapshots.filter(({ position }) => !position);
  return ordered ?? (cluster.position ? unordered.at(-1) : findSnapshot(unordered, parseTime(cluster.time)));
}

/**
 * Applies the retention to the newest snapshot's claim and target, and also keeps what a restore of each of
 * `clusterSnapshots` would use. The snapshots of earlier claims with the same name never expire.
 */
export function retainClaim(
  catalog: Catalog<VolumeSnapshot>,
  keep: Retention,
  clusterSnapshots: readonly Snapshot[] = [],
): Required<Catalog<VolumeSnapshot>> {
  const all = catalog.snapshots ?? [];
  const newest = all.at(-1);
  const inTarget = all.filter(({ targetId }) => targetId === newest?.targetId);
  const own = inTarget.filter((one) => !isOfEarlierClaim(one, newest!));
  const kept = new Set([
    ...selectKept(own, keep),
    ...clusterSnapshots.map((cluster) => neededBy(cluster, own)),
    ...inTarget.filter((one) => !own.includes(one)).slice(-OF_EARLIER_CLAIMS_MAX),
    ...all.filter((one) => !inTarget.includes(one)).slice(-OF_OTHER_TARGETS_MAX),
  ]);
  const snapshots = all.filter((one) => kept.has(one));
  return { snapshots, expired: addExpired({ ...catalog, snapshots }, own) };
}

/** The tag of a snapshot of the cluster that a run makes while some of its claims are unfinished. */
export const interimTag = (runUid: string, { term, sequence }: Position): string => `${runUid}.${term}.${sequence}`;

/** Leaves out each interim snapshot that the next one of its run has replaced. It must not take that one's place. */
function withoutReplaced(snapshots: readonly ObjectsSnapshot[]): ObjectsSnapshot[] {
  const ofCluster = snapshots.filter(({ namespace }) => namespace === undefined);
  const runOf = (one: ObjectsSnapshot | undefined): string | undefined => one?.tag.split('.')[0];
  const replaced = new Set(
    ofCluster.filter((one, i) => one.tag !== runOf(one) && runOf(one) === runOf(ofCluster[i + 1])),
  );
  return snapshots.filter((one) => !replaced.has(one));
}

/** The runs of one namespace compete with those of the cluster, but never displace them, nor another namespace's. */
export function selectExpiring(snapshots: readonly ObjectsSnapshot[], keep: Retention): ObjectsSnapshot[] {
  const kept = new Set<ObjectsSnapshot>();
  const candidates = withoutReplaced(snapshots);
  for (const scope of new Set(snapshots.map(({ namespace }) => namespace))) {
    const rivals = candidates.filter(({ namespace }) => namespace === undefined || namespace === scope);
    for (const one of selectKept(rivals, keep)) if (one.namespace === scope) kept.add(one);
  }
  return snapshots.filter((one) => !kept.has(one) && !one.lastOf?.length);
}

/** Expires the snapshots with these IDs, and bounds the list. */
export function expireCluster(
  catalog: Catalog<ObjectsSnapshot>,
  ids: readonly string[],
): Required<Catalog<ObjectsSnapshot>> {
  const all = catalog.snapshots ?? [];
  const remaining = all.filter(({ id }) => !ids.includes(id));
  const unlisted = new Set([
    ...remaining.filter(({ lastOf }) => lastOf?.length).slice(0, -OF_DELETED_NAMESPACES_MAX),
    ...remaining.filter(({ namespace, lastOf }) => namespace && !lastOf?.length).slice(0, -OF_NAMESPACE_RUNS_MAX),
  ]);
  const snapshots = remaining.filter((one) => !unlisted.has(one));
  const expiring = all.filter(({ id }) => ids.includes(id));
  return { snapshots, expired: addExpired({ ...catalog, snapshots }, expiring) };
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
