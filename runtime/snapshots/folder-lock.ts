/**
 * One process per data folder, by the kernel's lock on an empty file (fcntl). It dies with the process, holds across containers too, and a stale file means nothing.
 * Node has no call for it, so one of two others makes that call; their locks exclude each other.
 */
import { spawnSync } from 'node:child_process';
import { closeSync, existsSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { StoreUnusableError } from './snapshot-store.js';

export interface FolderLock {
  release(): void;
}

const SQLITE_BUSY = 5;
const F_OFD_SETLK = 37;
const F_WRLCK = 1;
const EAGAIN = 11;

/** The zeros after the lock's kind stand for the whole file. */
const locksItsInput = `my $lock = pack("s x30", ${F_WRLCK}); exit(fcntl(STDIN, ${F_OFD_SETLK}, $lock) ? 0 : $! + 0)`;

/** Throws StoreUnusableError naming the process that has the folder. */
export async function lockFolder(folder: string, perl = '/usr/bin/perl'): Promise<FolderLock> {
  const path = join(folder, 'lock');
  let lock: FolderLock | 'taken';
  try {
    lock = lockByPerl(path, perl) ?? (await lockBySqlite(path));
  } catch (error) {
    throw new StoreUnusableError(`${path} can't be locked: ${error instanceof Error ? error.message : String(error)}`);
  }
  if (lock === 'taken')
    throw new StoreUnusableError(
      `${folder} is in use by another process${holder(path)}: stop it first, or choose another folder with --data`,
    );
  writeFileSync(`${path}.pid`, `${process.pid}\n`);
  return lock;
}

/** This kind of lock belongs to the open file, so it stays ours when Perl has ended, and takes no memory. Undefined where Perl or the kernel can't do that. */
function lockByPerl(path: string, perl: string): FolderLock | 'taken' | undefined {
  if (!existsSync(perl)) return undefined;
  let file: number | undefined = openSync(path, 'a');
  const { status } = spawnSync(perl, ['-e', locksItsInput], { stdio: [file, 'ignore', 'ignore'], env: {} });
  const release = (): void => {
    if (file !== undefined) closeSync(file);
    file = undefined;
  };
  if (status === 0) return { release };
  release();
  return status === EAGAIN ? 'taken' : undefined;
}

/** An exclusive transaction holds the lock and writes nothing, but SQLite's code then stays in memory: 2 MB. */
async function lockBySqlite(path: string): Promise<FolderLock | 'taken'> {
  const { DatabaseSync } = await import('node:sqlite');
  const database = new DatabaseSync(path, { timeout: 0 });
  try {
    database.exec('PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE');
  } catch (error) {
    database.close();
    if (error instanceof Error && 'errcode' in error && error.errcode === SQLITE_BUSY) return 'taken';
    throw error;
  }
  return { release: () => database.close() };
}

function holder(path: string): string {
  try {
    return ` (${readFileSync(`${path}.pid`, 'utf8').trim()})`;
  } catch {
    return '';
  }
}
