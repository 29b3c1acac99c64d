/** What lets `troupe restore --recovery-file` continue after an interruption. It is in the data directory. */
import { existsSync, readFileSync } from 'node:fs';
import { type LocalCluster, statePath, writeState } from '../../cluster/local-cluster.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import type { BackupItem } from '../target/backup-contents.js';

export interface RecoveryJournal {
  /** As in the recovery file. */
  readonly cluster: string;
  /** The time of the snapshot. */
  readonly time: string;
  /** The UID of the run that made it. Absent in a journal of release 0.2.0. */
  readonly tag?: string;
  /** When its store was copied. */
  readonly made: string;
  /** The voting control-plane nodes of a fleet. */
  readonly replaced: readonly string[];
  /** The backup's workers. A site's nodes may be offline for long, so they never count as lost. */
  readonly workers: readonly string[];
  readonly siteNodes: readonly string[];
  /** The workers that have neither returned nor been removed. */
  readonly awaited: readonly string[];
  /** The nodes of a backup of `troupe up`. */
  readonly formerNodes?: readonly string[];
  /** What the backup lacks, or has only from an earlier time. */
  readonly flawed?: readonly BackupItem[];
  /** For each host path that kept its files, the line that says so. */
  readonly kept?: Readonly<Record<string, string>>;
  /** The pods without a controller that went with their node, until they are created again. */
  readonly barePods?: readonly KubeObject[];
  /** By node: the workloads whose host paths were only there. Empty if no other node can take their pods. */
  readonly hostPathUsers?: Readonly<Record<string, readonly string[]>>;
  /** The claims that may have moved to a worker after the backup. They wait for the workers. */
  readonly maybeMoved?: readonly string[];
  /** The backup's PersistentVolumes, each with the UID of its last transfer. One with another UID has been restored. */
  readonly volumes?: Readonly<Record<string, string>>;
}

export const JOURNAL = 'recovery.json';

export const readJournal = (cluster: LocalCluster): RecoveryJournal | undefined =>
  existsSync(statePath(cluster, JOURNAL)) ? JSON.parse(readFileSync(statePath(cluster, JOURNAL), 'utf8')) : undefined;

export const updateJournal = (cluster: LocalCluster, change: Partial<RecoveryJournal>): void =>
  writeState(cluster, JOURNAL, JSON.stringify({ ...readJournal(cluster), ...change }));
