/**
 * Lets one process at a time redeem a kubeconfig's refresh token. This is not kubectl's lock file, because a command that
 * is interrupted while it waits for the provider would then keep kubectl from writing.
 */
import { realpathSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { type Clock, sleep } from '../../runtime/process/clock.js';

/** Longer than a refresh's two requests can take. */
const ABANDONED_MS = 30_000;
const POLL_MS = 50;

/** Goes on without a lock that cannot be had, as in a read-only directory. `clock` must keep the process alive. */
export async function withRefreshLock<T>(file: string, clock: Clock, refresh: () => Promise<T>): Promise<T> {
  const lock = await acquire(file, clock).catch(() => undefined);
  try {
    return await refresh();
  } finally {
    if (lock) rmSync(lock, { force: true });
  }
}

async function acquire(file: string, clock: Clock): Promise<string | undefined> {
  const lock = `${realpathSync(file)}.refresh.lock`;
  for (let waitedMs = 0; waitedMs <= 2 * ABANDONED_MS; waitedMs += POLL_MS) {
    const held = statSync(lock, { throwIfNoEntry: false });
    if (held && clock.now() - held.mtimeMs > ABANDONED_MS) rmSync(lock, { force: true });
    try {
      writeFileSync(lock, '', { flag: 'wx', mode: 0o600 });
      return lock;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
    await sleep(clock, POLL_MS);
  }
  return undefined;
}
