/** What the parts of a BackupRun need from it. */
import type { Position } from '../../../schemas/backups/backup-policy.js';
import type { VolumeBackupStatus, VolumeSnapshot } from '../../../schemas/backups/volume-backup.js';
import type { SnapshotResult } from '../../../schemas/messages/backup-jobs.js';
import type { ObjectKey } from '../../../schemas/meta/object.js';
import type { ReportProgress } from './node-jobs.js';

export interface RunContext {
  /** The run's UID. */
  readonly tag: string;
  readonly targetId: string;
  readonly controlNode: string;
  /** Each line fails the run. */
  readonly failures: string[];
  /** Aborts when the run is to begin no further job. Those that have begun go on. */
  readonly waiting: AbortSignal;
  covers(key: ObjectKey): boolean;
  /** Whether this run, or the one that it repeats, made the snapshot. */
  isCurrent(snapshot: VolumeSnapshot): boolean;
  /** No snapshot of the cluster is made during `work`. */
  inOrder(work: () => Promise<void>): Promise<void>;
  /** Follows that of every snapshot of the cluster so far. */
  nextPosition(): Position;
  /** Returns the catalog with the snapshot, and with the retention applied. Only within `inOrder`. */
  addSnapshot(catalog: VolumeBackupStatus, snapshot: VolumeSnapshot): VolumeBackupStatus;
  noteRestic(node: string, result: SnapshotResult | undefined): void;
  /** Shows the step in the run's status. Throws BackupError if the run must stop, as does `assertWanted`. */
  begin(step: string): Promise<ReportProgress>;
  assertWanted(): Promise<void>;
  now(): string;
}
