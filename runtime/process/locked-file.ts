/** Atomically edits a file that other processes edit too, using kubectl's lock file. */
import { closeSync, openSync, readFileSync, realpathSync, rmSync, statSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { writeFileAtomicSync } from './atomic-file.js';
import { decodeText } from '../../schemas/encoding/yaml/decode-text.js';

const lockTriesMax = 60;
const lockPauseMs = 50;
const ownerOnly = 0o600;

/**
 * `change` receives the file's text, or an empty string if it does not exist. Symlinks, owner and mode are preserved.
 * Throws what `change` throws, or a one-line Error if the lock is not released.
 */
export async function editLockedFile(file: string, change: (text: string) => string): Promise<void> {
  const lock = `${file}.lock`;
  await acquireLock(lock);
  try {
    const target = realPath(file);
    const before = statSync(target, { throwIfNoEntry: false });
    const text = change(before ? readText(target) : '');
    const owner = process.getuid?.() === 0 ? before : undefined;
    writeFileAtomicSync(target, text, before ? before.mode & 0o777 : ownerOnly, owner);
  } finally {
    rmSync(lock, { force: true });
  }
}

/** Supports every encoding that kubectl reads. Throws a one-line Error that names the file. */
export function readText(file: string): string {
  const bytes = readFileSync(file);
  try {
    return decodeText(bytes);
  } catch (error) {
    throw new Error(`failed to read ${file}: ${(error as Error).message}`, { cause: error });
  }
}

async function acquireLock(lock: string): Promise<void> {
  for (let tries = 1; ; tries++) {
    try {
      return closeSync(openSync(lock, 'wx', ownerOnly));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
      if (tries === lockTriesMax)
        throw new Error(
          `lock file ${lock} exists: another process is editing the file; if none is, delete the lock file`,
        );
    }
    await pause(lockPauseMs);
  }
}

function realPath(file: string): string {
  try {
    return realpathSync(file);
  } catch {
    return file;
  }
}
