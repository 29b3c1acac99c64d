/** Tells a file of another user from a missing one. A start with sudo leaves such files in a user's data directory. */
import { accessSync, constants } from 'node:fs';
import { displayPath } from './command-line.js';

/** Throws a one-line Error if permission is denied. A missing file passes. */
export function assertReadable(file: string): void {
  try {
    accessSync(file, constants.R_OK);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EACCES') return;
    throw new Error(
      `no permission to read ${displayPath(file)}: if another user has started this cluster, take it back (see docs/install/single-node.md#change-the-clusters-user), or run this command as that user, for example with sudo`,
    );
  }
}

/** Throws a one-line Error for a directory that only seems to be missing, because this user may not reach it. */
export function assertReachable(directory: string): void {
  try {
    accessSync(directory);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EACCES') return;
    throw new Error(
      `${displayPath(directory)} is in another user's directory: run as that user, for example with sudo`,
    );
  }
}
