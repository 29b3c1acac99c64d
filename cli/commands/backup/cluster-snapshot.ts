/** Reads the snapshots of the cluster's repository. Writes nothing to the target. */
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { accessTo, CLUSTER_REPOSITORY, type TargetAccess } from '../../../features/backups/restic/repository-access.js';
import { Restic } from '../../../features/backups/restic/restic.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import type { Retention, Snapshot } from '../../../schemas/backups/backup-policy.js';
import { findSnapshot } from '../../../schemas/backups/volume-backup.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { formatTime, parseTime } from '../../../schemas/meta/time.js';

/** The names in a snapshot, beside the manifests directory. Each namespace has a file with one object in each line. */
export const LAYOUT = { root: 'cluster', backup: 'backup', index: 'index.json', namespaces: 'namespaces' } as const;

export interface SnapshotIndex {
  readonly namespaces: readonly string[];
  /** The types that the namespaces' files may lack. The backup file has them. */
  readonly unlisted: readonly string[];
  /** The PersistentVolumes that are Released or not built in. Absent in the snapshots of release 0.2.0. */
  readonly volumes?: readonly KubeObject[];
  /** The policy's retention at that time. */
  readonly keep?: Retention | undefined;
}

export const openClusterRepository = (access: TargetAccess, executable: string): Restic =>
  new Restic(accessTo(access, CLUSTER_REPOSITORY), { executable, clock: new SystemClock() });

/** The oldest first. */
export async function listClusterSnapshots(restic: Restic, targetId: string): Promise<Snapshot[]> {
  return (await restic.snapshots())
    .flatMap(({ id, bytes, time, tags: [tag] }) =>
      tag ? { id, bytes, tag, targetId, repository: CLUSTER_REPOSITORY, time: formatTime(parseTime(time)) } : [],
    )
    .sort((a, b) => parseTime(a.time) - parseTime(b.time));
}

export class ClusterSnapshot {
  constructor(
    private readonly restic: Restic,
    readonly id: string,
    readonly time: string,
  ) {}

  /** Opens the newest snapshot that is not after `at`, a time in RFC 3339. */
  static async open(restic: Restic, at?: string): Promise<ClusterSnapshot> {
    const all = await listClusterSnapshots(restic, '');
    const found = findSnapshot(all, at === undefined ? undefined : parseTime(at));
    if (found) return new ClusterSnapshot(restic, found.id, found.time);
    throw new Error(
      all[0]
        ? `the target has no backup from ${at} or earlier: the oldest is from ${all[0].time}`
        : 'the target has no backup yet: see `troupe backup list` in the cluster',
    );
  }

  async readIndex(): Promise<SnapshotIndex> {
    return JSON.parse(await this.#read(LAYOUT.index));
  }

  /** The Namespace comes first. The name must be in the index. */
  async readNamespace(name: string): Promise<KubeObject[]> {
    const lines = (await this.#read(`${LAYOUT.namespaces}/${name}.jsonl`)).trimEnd().split('\n');
    return lines.map((line) => JSON.parse(line));
  }

  /** Restores and verifies all files, which are not encrypted. Deletes everything else in `directory`. */
  download(directory: string): Promise<void> {
    return this.restic.restore(`${this.id}:/${LAYOUT.root}`, directory);
  }

  async #read(name: string): Promise<string> {
    const output = new PassThrough();
    const dumped = this.restic.dump(this.id, `/${LAYOUT.root}/${name}`, output).finally(() => output.end());
    return (await Promise.all([text(output), dumped]))[0];
  }
}
