/**
 * Uploads a directory that is in use. restic skips the files whose inode and change time are as in the last snapshot.
 * That is safe only for a file that was flushed after its last change and before the last backup read it. So if the
 * last change of any file was during that backup or just before it, restic reads them all.
 */
import type { SnapshotResult } from '../../../schemas/messages/backup-jobs.js';
import type { JobContext } from '../node/job-context.js';
import type { Restic } from '../restic/restic.js';
import type { PendingBaseline } from './baselines.js';
import { startCopier } from './scripts.js';
import { mayBeCausedByParent, type TaggedOptions } from './store-copy.js';

/** A baseline's evidence is the first and last second of the change times that prove nothing. */
const NO_SECONDS = '1 0';

export async function storeInPlace(
  context: JobContext,
  restic: Restic,
  path: string,
  baseline: PendingBaseline,
  options: TaggedOptions,
): Promise<SnapshotResult> {
  const surveyor = await startCopier(context.disk().startDetached, '', [path]);
  const stop = () => void surveyor.kill();
  // The survey fails for volumes that are too large or too deep for it, which restic can still read.
  const ask = (request: string) => surveyor.request(request).catch(() => undefined);
  context.signal.addEventListener('abort', stop);
  try {
    const before = await ask('now');
    const verdict = await ask(`survey ${baseline.previous?.evidence.toString() ?? NO_SECONDS}`);
    const parent = verdict === 'ok' ? baseline.previous?.snapshot : undefined;
    const changes = parent === undefined ? undefined : await storeChanges(restic, path, parent, options);
    const result = changes ?? (await restic.backUpDirectory(path, { ...options, readsAll: true }));
    const after = await ask('now');
    if (before && after) {
      const evidence = Buffer.from(`${before.split(' ')[0]} ${after.split(' ')[1]}`);
      baseline.keep({ snapshot: result.id, evidence }, changes === undefined);
    }
    return result;
  } finally {
    context.signal.removeEventListener('abort', stop);
    await surveyor.kill();
  }
}

/** Undefined if the parent is of no use. */
async function storeChanges(
  restic: Restic,
  path: string,
  parent: string,
  options: TaggedOptions,
): Promise<SnapshotResult | undefined> {
  try {
    return await restic.backUpDirectory(path, { ...options, flags: [...(options.flags ?? []), `--parent=${parent}`] });
  } catch (error) {
    if (!mayBeCausedByParent(error)) throw error;
    await restic.discard(options.tag, parent);
    return undefined;
  }
}
