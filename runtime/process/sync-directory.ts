/** Makes directory entries durable. A power cut can lose a flushed file if its directory was not flushed too. */
import { closeSync, fsyncSync, openSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { dirname } from 'node:path';

/** The directory is unreadable, or its file system is read-only or cannot flush directories. */
const UNSUPPORTED = new Set(['EACCES', 'EPERM', 'EINVAL', 'EROFS', 'ENOTSUP']);

/**
 * Flushes a directory and all its ancestors, up to the first one that cannot be flushed. Call it on every start, since
 * an earlier process may have exited between creating a directory and flushing it.
 */
export function flushAncestorsSync(directory: string): void {
  let path = directory;
  while (flushDirectorySync(path) && dirname(path) !== path) path = dirname(path);
}

/** Returns false if the directory cannot be flushed at all. Throws on I/O errors. */
export function flushDirectorySync(directory: string | Buffer): boolean {
  let fd: number | undefined;
  try {
    fd = openSync(directory, 'r');
    fsyncSync(fd);
    return true;
  } catch (error) {
    if (isUnsupported(error)) return false;
    throw error;
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}

/** Like `flushDirectorySync`, without blocking the event loop. */
export async function flushDirectory(directory: string): Promise<void> {
  let handle: FileHandle | undefined;
  try {
    handle = await open(directory, 'r');
    await handle.sync();
  } catch (error) {
    if (!isUnsupported(error)) throw error;
  } finally {
    await handle?.close();
  }
}

const isUnsupported = (error: unknown): boolean => UNSUPPORTED.has((error as NodeJS.ErrnoException).code ?? '');
