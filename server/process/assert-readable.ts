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
      `no permission to read ${displayPath(file)}: if another user has started this cluster, run this command as that user, for example with sudo`,
    );
  }
}
