/** Finds a place for the files of a cluster snapshot, which have the cluster's keys and Secrets in plain text. */
import { rmSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { listMemoryFileSystems } from '../../runtime/process/memory-file-systems.js';
import { formatBytes } from '../../schemas/text/format-bytes.js';
import { createPrivateDirectory } from './private-directory.js';

/** The store is copied once or twice while a backup file is written or restored. */
const COPIES = 3;
/** As Node.js, LMDB, redis-cli and restic report it. */
const NO_SPACE = /no space left/i;
/** Names a directory that the user trusts with plain Secrets, such as one on an encrypted disk. */
const FALLBACK_VARIABLE = 'TROUPE_SECRETS_TMPDIR';

/**
 * Creates a directory as `createPrivateDirectory` does, but in memory, and has `fill` write to it. If that runs out of
 * space, it is repeated in the next file system. Throws one line if none has room, and never falls back to a disk
 * that the user has not named. `snapshotBytes` is an estimate.
 */
export async function fillMemoryDirectory(
  snapshotBytes: number,
  fill: (directory: string) => Promise<unknown>,
  parents: readonly string[] = findParents(COPIES * snapshotBytes),
): Promise<string> {
  for (const parent of parents) {
    const directory = createPrivateDirectory(path.join(parent, 'troupe'));
    try {
      await fill(directory);
      return directory;
    } catch (error) {
      rmSync(directory, { recursive: true, force: true });
      if (!NO_SPACE.test((error as Error).message)) throw error;
    }
  }
  const needed = snapshotBytes > 0 ? ` about ${formatBytes(COPIES * snapshotBytes)} of` : '';
  throw new Error(
    `no room in memory for${needed} the cluster's unencrypted keys and Secrets: enlarge /dev/shm or free some memory, or set ${FALLBACK_VARIABLE} to a directory on an encrypted disk`,
  );
}

/** More than half of the available memory would endanger the machine's workloads. */
function findParents(bytes: number): string[] {
  const inMemory = bytes < process.availableMemory() / 2 ? listMemoryFileSystems() : [];
  // Other systems have no tmpfs.
  const fallback = process.env[FALLBACK_VARIABLE] || (process.platform === 'linux' ? undefined : tmpdir());
  return [...inMemory.filter((parent) => bytes < freeBytesOf(parent)), ...(fallback ? [fallback] : [])];
}

function freeBytesOf(directory: string): number {
  const { bavail, bsize } = statfsSync(directory);
  return bavail * bsize;
}
