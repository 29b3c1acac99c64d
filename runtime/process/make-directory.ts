/**
 * Creates directories at user-supplied paths. Node's `recursive` option loops forever in /proc, where mkdir fails with
 * ENOENT although the parent exists.
 */
import { mkdirSync, statSync } from 'node:fs';
import path from 'node:path';
import { flushDirectorySync } from './sync-directory.js';

/**
 * Creates the directory and its missing ancestors durably. Returns false if it exists already. Throws a one-line error
 * that names the directory that cannot be created.
 */
export function ensureDirectory(directory: string, mode = 0o777): boolean {
  if (isDirectory(directory)) return false;
  const above = path.dirname(directory);
  if (above !== directory) ensureDirectory(above, mode);
  try {
    mkdirSync(directory, { mode });
  } catch (error) {
    if (isDirectory(directory)) return false; // Another process created it first.
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') throw new Error(`cannot create directories in ${above}`);
    throw error;
  }
  flushDirectorySync(above);
  return true;
}

const isDirectory = (name: string): boolean => statSync(name, { throwIfNoEntry: false })?.isDirectory() === true;
