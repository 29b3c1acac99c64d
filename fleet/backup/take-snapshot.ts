/** Adds a local snapshot, and removes the oldest. */
import { rmSync, statfsSync } from 'node:fs';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { ensureDirectory } from '../../runtime/process/make-directory.js';
import { DirectoryInUseError, lockDirectory } from '../../runtime/snapshots/directory-lock.js';
import { STORE_LIMITS } from '../../runtime/snapshots/store-limits.js';
import { displayPath } from '../../server/process/command-line.js';
import { type CopyCluster, backup, storeKeyOf } from './backup.js';
import type { AnyMetadata } from './backup-file.js';
import type { BackupKey } from './backup-seal.js';
import {
  failureFile,
  listSnapshots,
  nextSnapshotFile,
  removeExpiredSnapshots,
  removeUnfinishedSnapshots,
  type SnapshotKind,
  snapshotsDirectory,
} from '../snapshots/local-snapshots.js';
import { assertClusterOwner } from '../../server/node/cluster-owner.js';

/** Returns the new file. A failure changes no snapshot, and is recorded for `troupe doctor`. */
export async function takeSnapshot(data: string, kind: SnapshotKind, copy: CopyCluster): Promise<string> {
  assertClusterOwner(data, 'take the snapshot');
  ensureDirectory(snapshotsDirectory(data), 0o700);
  const lock = await lockDirectory(snapshotsDirectory(data)).catch((error: unknown) => {
    throw error instanceof DirectoryInUseError ? new Error('another snapshot is being taken: try again later') : error;
  });
  try {
    removeUnfinishedSnapshots(data);
    assertDiskSpace(data);
    const file = nextSnapshotFile(data, kind, new SystemClock().now());
    await backup(
      file,
      copy,
      () => {},
      async (metadata) => requireStoreKey(data, metadata),
    );
    removeExpiredSnapshots(data);
    rmSync(failureFile(data), { force: true });
    return file;
  } catch (error) {
    recordFailure(data, (error as Error).message);
    throw error;
  } finally {
    lock.release();
  }
}

function requireStoreKey(data: string, metadata: AnyMetadata): readonly BackupKey[] {
  const keys = storeKeyOf(metadata);
  if (keys.length > 0) return keys;
  throw new Error(
    `the cluster in ${displayPath(data)} has no store.key to encrypt a snapshot: see docs/security/hardening.md#the-store-key`,
  );
}

/** A snapshot needs its size twice while it is written, and must not take the space that the store needs. */
function assertDiskSpace(data: string): void {
  const { bavail, bsize } = statfsSync(snapshotsDirectory(data));
  const neededBytes = STORE_LIMITS.freeDiskForCreatesMin + 2 * (listSnapshots(data).at(-1)?.bytes ?? 0);
  if (bavail * bsize >= neededBytes) return;
  throw new Error(
    `a snapshot needs ${Math.ceil(neededBytes / 1e6)} MB on the disk of ${displayPath(data)}: free some space`,
  );
}

function recordFailure(data: string, message: string): void {
  try {
    writeFileAtomicSync(failureFile(data), message, 0o600);
  } catch {
    // The disk may be full. The snapshots' age then shows the failure.
  }
}
