/** After a failed first start, removes the data directory that it created, so that the next attempt starts clean. */
import { existsSync, readdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { lockDirectory } from '../../../runtime/snapshots/directory-lock.js';
import { isDataDirectory } from '../../../server/node/data-directory.js';

/** A directory with such a log is kept, because the error message for a failed runtime refers to it. */
const isRuntimeLog = (name: string): boolean => name === 'dockerd.log' || name === 'containerd.log';

/** Keeps the directory if a cluster was created in it, or if another process holds its lock. */
export async function removeUnusedDataDirectory(dataDirectory: string): Promise<void> {
  if (!existsSync(dataDirectory) || isDataDirectory(dataDirectory) || readdirSync(dataDirectory).some(isRuntimeLog))
    return;
  const store = path.join(dataDirectory, 'store');
  const lock = existsSync(store) ? await lockDirectory(store).catch(() => undefined) : { release: () => {} };
  if (!lock) return;
  rmSync(dataDirectory, { recursive: true, force: true });
  lock.release();
}
