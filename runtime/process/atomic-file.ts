/**
 * Replaces files atomically and durably. After a power cut a file has its old or its new content, and once the call has
 * returned, the new one. Create the directory with `makeFolder`, which flushes new directories.
 */
import {
  closeSync,
  fchownSync,
  fsyncSync,
  openSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { rename, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { flushDirectory, flushDirectorySync } from './sync-directory.js';
import { joinBytes } from './byte-paths.js';

export interface FileOwner {
  readonly uid: number;
  readonly gid: number;
}

/** Several processes may replace the same file at once; the last one wins. The umask applies to `mode`. */
export function writeFileAtomicSync(file: string, content: string | Uint8Array, mode: number, owner?: FileOwner): void {
  const temporary = `${file}.${process.pid}.new`;
  rmSync(temporary, { force: true }); // A leftover would keep its mode, and could be a symbolic link.
  const fd = openSync(temporary, 'wx', mode);
  try {
    writeFileSync(fd, content);
    if (owner) fchownSync(fd, owner.uid, owner.gid);
    fsyncSync(fd);
    renameSync(temporary, file);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error;
  } finally {
    closeSync(fd);
  }
  flushDirectorySync(dirname(file));
}

/** For files with a single writer, which must wait for one write before it starts the next. */
export async function writeFileAtomic(file: string, content: string | Uint8Array, mode: number): Promise<void> {
  const temporary = temporaryName(file);
  await rm(temporary, { force: true });
  await writeFile(temporary, content, { mode, flag: 'wx', flush: true });
  await rename(temporary, file);
  await flushDirectory(dirname(file));
}

/** The file that an interrupted `writeFileAtomic` leaves behind. */
export const temporaryName = (file: string): string => `${file}.new`;

/** Moves a finished file or directory tree into place. The move is on disk only after all of its content is. */
export function renameDurablySync(from: string, to: string): void {
  flushTreeSync(from);
  renameSync(from, to);
  flushDirectorySync(dirname(to));
}

/** Flushes a file, or a directory with all regular files and directories below it. */
export function flushTreeSync(path: string | Buffer): void {
  if (statSync(path).isDirectory()) {
    for (const entry of readdirSync(path, { withFileTypes: true, encoding: 'buffer' }))
      if (entry.isFile() || entry.isDirectory()) flushTreeSync(joinBytes(path, entry.name));
    flushDirectorySync(path);
    return;
  }
  const fd = openSync(path, 'r');
  try {
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}
