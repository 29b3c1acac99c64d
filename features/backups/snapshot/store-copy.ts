/** Uploads a local copy. restic takes the content of its unchanged files from the last snapshot. */
import type { SnapshotResult } from '../../../schemas/messages/backup-jobs.js';
import type { BackupOptions, Restic } from '../restic/restic.js';
import { ResticError } from '../restic/restic-error.js';
import type { PendingBaseline } from './baselines.js';
import type { CopiedVolume } from './local-copy.js';
import { DisturbedError } from './pause-pods.js';

export type TaggedOptions = BackupOptions & { readonly tag: string };

/** Whether a backup may have failed because its parent snapshot is gone or damaged. */
export const mayBeCausedByParent = (error: unknown): error is ResticError =>
  error instanceof ResticError && ['incomplete', 'damaged', 'other'].includes(error.reason);

/** Throws an error caused by DisturbedError if only a full copy can be stored. */
export async function storeCopy(
  restic: Restic,
  copy: CopiedVolume,
  baseline: PendingBaseline | undefined,
  options: TaggedOptions,
): Promise<SnapshotResult> {
  const readsAll = copy.storedCount === 0;
  const result = readsAll
    ? await restic.backUpDirectory(copy.path, { ...options, readsAll })
    : await storeChanges(restic, copy, baseline!.previous!.snapshot, options);
  if (copy.files) baseline?.keep({ snapshot: result.id, evidence: copy.files }, readsAll);
  return result;
}

async function storeChanges(
  restic: Restic,
  { path, storedCount }: CopiedVolume,
  parent: string,
  options: TaggedOptions,
): Promise<SnapshotResult> {
  // Each copy has new inodes and change times, so restic can compare only sizes and modification times.
  const flags = [...(options.flags ?? []), `--parent=${parent}`, '--ignore-inode', '--no-scan'];
  try {
    return await restic.backUpDirectory(path, { ...options, flags, skippedFiles: storedCount });
  } catch (error) {
    if (!mayBeCausedByParent(error)) throw error;
    // If the repository has lost a file's content, restic has stored the copy's hole instead.
    await restic.discard(options.tag, parent);
    throw new Error(error.message, { cause: new DisturbedError('the last snapshot is gone or damaged') });
  }
}
