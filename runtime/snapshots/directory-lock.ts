/**
 * Allows one process per data directory, with an fcntl lock on an empty file. The kernel releases the lock when the
 * process exits, the lock holds across containers, and a leftover file has no effect. Node has no fcntl call, so the
 * lock is an exclusive SQLite transaction that writes nothing.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { StoreUnusableError } from './snapshot-store.js';
import { tryReadText } from '../process/try-read.js';

export interface DirectoryLock {
  release(): void;
}

export class DirectoryInUseError extends StoreUnusableError {}

const SQLITE_BUSY = 5;

/** Throws StoreUnusableError naming the process that holds the lock. */
export async function lockDirectory(directory: string): Promise<DirectoryLock> {
  const path = join(directory, 'lock');
  let lock: DirectoryLock | 'taken';
  try {
    lock = await lockBySqlite(path);
  } catch (error) {
    throw new StoreUnusableError(`failed to lock ${path}: ${error instanceof Error ? error.message : String(error)}`);
  }
  if (lock === 'taken')
    throw new DirectoryInUseError(
      `${directory} is in use by another process${holder(path)}: stop it first, or choose another directory with --data`,
    );
  writeFileSync(`${path}.pid`, `${process.pid}\n`);
  return lock;
}

/** The process must not open the file in any other way: closing any descriptor of it releases the lock. */
async function lockBySqlite(path: string): Promise<DirectoryLock | 'taken'> {
  const { DatabaseSync } = await import('node:sqlite');
  const database = new DatabaseSync(path, { timeout: 0 });
  try {
    database.exec('PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE');
  } catch (error) {
    database.close();
    if (error instanceof Error && 'errcode' in error && error.errcode === SQLITE_BUSY) return 'taken';
    throw error;
  }
  return {
    release() {
      if (database.isOpen) database.close();
    },
  };
}

function holder(path: string): string {
  const pid = tryReadText(`${path}.pid`).trim();
  return pid && ` (${pid})`;
}
