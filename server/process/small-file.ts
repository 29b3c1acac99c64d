/** Reads a file that another user may have put there: it could be a link, a pipe, a device or of any size. */
import { closeSync, constants, fstatSync, openSync, readSync } from 'node:fs';

export interface SmallFile {
  readonly text: string;
  readonly uid: number;
  readonly modified: Date;
}

/** A run file has the flags of a start, which take a few kilobytes. */
const BYTES_MAX = 256 * 1_024;

/** Returns undefined unless the name is that of a small, regular file that this user can read. Never blocks. */
export function readSmallFile(file: string): SmallFile | undefined {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(file, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
    const stats = fstatSync(descriptor);
    if (!stats.isFile() || stats.size > BYTES_MAX) return undefined;
    const bytes = Buffer.alloc(stats.size);
    const length = readSync(descriptor, bytes);
    return { text: bytes.toString('utf8', 0, length), uid: stats.uid, modified: stats.mtime };
  } catch {
    return undefined;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}
