/** Reads all that a target has, without a cluster. */
import { findRepositories } from '../../restic/find-repositories.js';
import { readClusterHistory } from '../../target/cluster-repository.js';
import { findLostNamespaces, readIndex, type SnapshotIndex } from '../../target/snapshot-index.js';
import { Limiter } from '../../../../runtime/process/limiter.js';
import type { ObjectsSnapshot } from '../../../../schemas/backups/backup-policy.js';
import { isSnapshotOf } from '../../../../schemas/backups/claim-backup.js';
import type { VolumeSnapshot } from '../../../../schemas/backups/volume-backup.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { ClusterSnapshot, findDoubts } from './cluster-snapshot.js';
import { progressPrinter } from '../cluster/follow-request.js';
import { CLAIM, typeOf } from '../objects/restored-objects.js';
import { type OpenTarget, recordsIn } from './open-target.js';
import { identityOfHostPath } from '../cluster/read-backups.js';
import { READERS_MAX, readRepositories } from './target-claims.js';

/** As of the cluster's last snapshot. `Unlisted` was made by a run or a move of which that snapshot knows nothing. */
export type SnapshotState = 'Current' | 'ClaimDeleted' | 'NamespaceDeleted' | 'EarlierClaim' | 'Unlisted';

export interface StoredClaim {
  readonly namespace: string;
  readonly claim: string;
  /** The oldest first. */
  readonly snapshots: readonly (VolumeSnapshot & { readonly state: SnapshotState })[];
}

export interface TargetContents {
  readonly target: string;
  /** The oldest first. */
  readonly cluster: readonly ObjectsSnapshot[];
  readonly claims: readonly StoredClaim[];
  readonly warnings: readonly string[];
  /** What could not be read, and is therefore missing above. */
  readonly errors: readonly string[];
}

/** `scope` is empty, a namespace, or a namespace and a claim. */
export async function readTargetContents(target: OpenTarget, scope: readonly string[]): Promise<TargetContents> {
  const history = await readClusterHistory(target.cluster, target.id);
  const errors: string[] = [];
  const indexes = await readIndexes(target, history.snapshots, errors);
  const cluster = history.snapshots.map((one, i) => withLastOf(one, indexes[i], indexes.slice(i + 1)));
  const stored = await readRepositories(target, await findRepositories(target.access, scope));
  const last = history.snapshots.at(-1);
  const claims: StoredClaim[] = [];
  const byNamespace = Map.groupBy(stored.snapshots, ({ repository }) => repository.split('/')[1]!);
  const show = progressPrinter();
  for (const namespace of [...byNamespace.keys()].sort()) {
    if (byNamespace.size > READERS_MAX) show(`Reading namespace ${namespace}`);
    const exists = last && indexes.at(-1)?.namespaces.includes(namespace);
    const objects = exists ? await new ClusterSnapshot(target.cluster, last).readNamespace(namespace) : undefined;
    claims.push(...describeClaims(namespace, byNamespace.get(namespace)!, objects));
  }
  return {
    target: target.access.target,
    cluster: cluster.filter((_, i) => scope[0] === undefined || indexes[i]?.namespaces.includes(scope[0]) !== false),
    claims,
    warnings: await findDoubts(target.cluster, history),
    errors: [...errors, ...stored.unreadable.map(({ message }) => message)],
  };
}

function readIndexes(
  target: OpenTarget,
  snapshots: readonly ObjectsSnapshot[],
  errors: string[],
): Promise<(SnapshotIndex | undefined)[]> {
  const [limiter, show] = [new Limiter(READERS_MAX), progressPrinter()];
  const read = ({ id }: ObjectsSnapshot, i: number): Promise<SnapshotIndex | undefined> => {
    if (snapshots.length > READERS_MAX) show(`Reading snapshot ${i + 1} of ${snapshots.length} of the cluster`);
    return readIndex(target.cluster, id).catch((error: Error) => void errors.push(error.message));
  };
  return Promise.all(snapshots.map((one, i) => limiter.run(() => read(one, i))));
}

/** Adds the namespaces that no later snapshot has. */
export function withLastOf(
  snapshot: ObjectsSnapshot,
  index: SnapshotIndex | undefined,
  later: readonly (SnapshotIndex | undefined)[],
): ObjectsSnapshot {
  if (!index) return snapshot;
  const [lost = [], ...others] = later.flatMap((next) =>
    next ? [findLostNamespaces(index, snapshot.time, next)] : [],
  );
  const lastOf = lost.filter(({ name }) => others.every((list) => list.some((other) => other.name === name)));
  return lastOf.length > 0 ? { ...snapshot, lastOf } : snapshot;
}

/** `objects` are those of the namespace in the cluster's last snapshot, if that has it. */
export function describeClaims(
  namespace: string,
  snapshots: readonly VolumeSnapshot[],
  objects: readonly KubeObject[] | undefined,
): StoredClaim[] {
  const byClaim = Map.groupBy(snapshots, ({ repository }) => repository.split('/')[2]!);
  const records = recordsIn(objects ?? []);
  return [...byClaim.keys()].sort().map((name) => {
    const claim =
      objects?.find((one) => typeOf(one) === CLAIM && one.metadata.name === name)?.metadata ??
      identityOfHostPath(name, records.get(name));
    const describe = (stored: VolumeSnapshot): StoredClaim['snapshots'][number] => {
      // The catalog knows the method and the node of a snapshot of release 0.2.0.
      const listed = records.get(name)?.snapshots?.find(({ id }) => id === stored.id);
      if (!objects) return { ...stored, state: 'NamespaceDeleted' };
      if (!claim) return { ...(listed ?? stored), state: 'ClaimDeleted' };
      if (!isSnapshotOf(claim, listed ?? stored)) return { ...(listed ?? stored), state: 'EarlierClaim' };
      return listed ? { ...listed, state: 'Current' } : { ...stored, state: 'Unlisted' };
    };
    return { namespace, claim: name, snapshots: byClaim.get(name)!.map(describe) };
  });
}
