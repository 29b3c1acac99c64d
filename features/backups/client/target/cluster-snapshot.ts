/** Reads the snapshots of the cluster's repository. Writes nothing to the target. */
import { accessTo, CLUSTER_REPOSITORY, type TargetAccess } from '../../restic/repository-access.js';
import { Restic } from '../../restic/restic.js';
import { type ClusterHistory, readClusterHistory } from '../../target/cluster-repository.js';
import { LAYOUT, readIndex, type SnapshotIndex } from '../../target/snapshot-index.js';
import { SystemClock } from '../../../../runtime/process/clock.js';
import type { ObjectsSnapshot } from '../../../../schemas/backups/backup-policy.js';
import { findById, shortId } from '../../../../schemas/backups/snapshot-order.js';
import { findSnapshot } from '../../../../schemas/backups/volume-backup.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { parseTime } from '../../../../schemas/meta/time.js';
import { stderr } from '../../../../server/process/terminal.js';

/** The flags that select a snapshot. Without them, the last one that was made is used. */
export interface SnapshotChoice {
  /** A time in RFC 3339. */
  readonly at?: string | undefined;
  /** The start of an ID. */
  readonly snapshot?: string | undefined;
}

export const openClusterRepository = (access: TargetAccess, executable: string): Restic =>
  new Restic(accessTo(access, CLUSTER_REPOSITORY), { executable, clock: new SystemClock() });

/** Throws one line if there is none. */
export function chooseClusterSnapshot(
  all: readonly ObjectsSnapshot[],
  { at, snapshot: id }: SnapshotChoice,
): ObjectsSnapshot {
  const found = id === undefined ? findSnapshot(all, at === undefined ? undefined : parseTime(at)) : findById(all, id);
  if (found) return found;
  if (!all[0]) throw new Error('the target has no backup yet: see `troupe backup list` in the cluster');
  if (id !== undefined)
    throw new Error(`the target has no snapshot ${id} of the cluster: see \`troupe backup list --recovery-file FILE\``);
  const [oldest] = all.map(({ time }) => time).sort();
  throw new Error(`the target has no backup from ${at} or earlier: the oldest is from ${oldest}`);
}

/** Returns the reasons why the last snapshot may not be the cluster's last backup. */
export async function findDoubts(restic: Restic, { snapshots, move }: ClusterHistory): Promise<string[]> {
  const doubts: string[] = [];
  if (move) {
    const other = (await restic.read(move.id, move.path)).trim();
    doubts.push(
      `since ${move.time}, the cluster's backups go to ${other}. For the later ones, pass that with --target`,
    );
  }
  const last = snapshots.at(-1);
  const unordered = snapshots.findLast(({ position }) => !position);
  if (last && unordered && parseTime(unordered.time) > parseTime(last.time))
    doubts.push(
      `the snapshot ${shortId(unordered)} has a later time (${unordered.time}), but release 0.2.0 wrote it, which may have been a replaced cluster. If you had rolled back to that release, select it with --snapshot`,
    );
  return doubts;
}

export class ClusterSnapshot {
  readonly id: string;
  readonly time: string;

  constructor(
    private readonly restic: Restic,
    readonly listed: ObjectsSnapshot,
  ) {
    this.id = listed.id;
    this.time = listed.time;
  }

  /** Warns if a later backup may exist. */
  static async open(restic: Restic, choice: SnapshotChoice = {}): Promise<ClusterSnapshot> {
    const history = await readClusterHistory(restic, '');
    const found = chooseClusterSnapshot(history.snapshots, choice);
    if (found === history.snapshots.at(-1))
      for (const doubt of await findDoubts(restic, history)) stderr.line(`Warning: ${doubt}.`);
    return new ClusterSnapshot(restic, found);
  }

  readIndex(): Promise<SnapshotIndex> {
    return readIndex(this.restic, this.id);
  }

  /** The Namespace comes first. The name must be in the index. */
  async readNamespace(name: string): Promise<KubeObject[]> {
    const text = await this.restic.read(this.id, `/${LAYOUT.root}/${LAYOUT.namespaces}/${name}.jsonl`);
    const lines = text.trimEnd().split('\n');
    return lines.map((line) => JSON.parse(line));
  }

  /** Restores and verifies all files, which are not encrypted. Deletes everything else in `directory`. */
  download(directory: string): Promise<void> {
    return this.restic.restore(`${this.id}:/${LAYOUT.root}`, directory);
  }
}
