/** Finds the places where a file never reaches a disk. */
import { accessSync, constants, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';

const TMPFS_MAGIC = 0x01021994;

/** Whether the path exists, and is on a tmpfs. */
export function isInMemory(path: string): boolean {
  try {
    return statfsSync(path).type === TMPFS_MAGIC;
  } catch {
    return false;
  }
}

/** The directories in memory that this user may write to, in order of preference. Only Linux has any. */
export function listMemoryFileSystems(): string[] {
  const candidates = new Set(['/dev/shm', `/run/user/${process.geteuid?.()}`, '/run', tmpdir()]);
  return [...candidates].filter((directory) => isInMemory(directory) && isWritable(directory));
}

function isWritable(directory: string): boolean {
  try {
    accessSync(directory, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
