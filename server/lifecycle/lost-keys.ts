/** Finds a key that the running process of `troupe up` has, and that no file has any more. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { ForegroundClock, sleep } from '../../runtime/process/clock.js';
import { hasLostKey } from '../control-plane/keep-store-key.js';
import { storeKeyFileIn } from '../control-plane/store-key-file.js';
import { displayPath } from '../process/command-line.js';
import type { RunFile } from '../process/run-file.js';

/** The process needs two seconds to restore the file. */
const RESTORE_WAIT_MS = 4_000;

/** Returns the cause, unless the store key is in its file or the process soon restores it. */
export async function findLostStoreKey(data: string): Promise<string | undefined> {
  const file = storeKeyFileIn(data);
  if (hasLostKey(file)) await sleep(new ForegroundClock(), RESTORE_WAIT_MS);
  if (!hasLostKey(file)) return undefined;
  const log = displayPath(path.join(data, 'troupe.log'));
  return `${displayPath(file)} lacks the cluster's key, and the running process has not restored it (see ${log})`;
}

/** Returns the cause if a stop would discard a key. Troupe never writes the user's own file of keys. */
export async function findLostKey(data: string, { flags }: RunFile): Promise<string | undefined> {
  const own = flags?.['--encryption-config'];
  if (own !== undefined && path.isAbsolute(own) && !existsSync(own))
    return `${displayPath(own)}, the file of --encryption-config, is missing`;
  return findLostStoreKey(data);
}
