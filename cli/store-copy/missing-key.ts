/** Finds a key that a running cluster of `troupe up` needs, and that the file of `--encryption-config` lacks. */
import { rmSync } from 'node:fs';
import path from 'node:path';
import { checkCopyKeys } from '../../fleet/backup/check-copy-keys.js';
import { createPrivateDirectory } from '../../fleet/backup/private-directory.js';
import { StoreUnusableError } from '../../runtime/snapshots/snapshot-store.js';
import { encryptionFile } from '../../server/control-plane/encryption-file.js';
import { displayPath } from '../../server/process/command-line.js';
import { copierOf } from './copy-cluster.js';

/**
 * Returns the cause. It reads a copy of the store, because the process may hang. If the file is invalid or no copy can be
 * made, it returns undefined, because a stop or a restart may be the way to repair the cluster.
 */
export async function findMissingKey(data: string, keyFile: string): Promise<string | undefined> {
  let directory: string | undefined;
  try {
    const file = encryptionFile(keyFile);
    const rules = file.parse(file.read());
    directory = createPrivateDirectory(path.join(data, 'key-check'));
    const storeFile = path.join(directory, 'store.copy');
    const copy = await copierOf({ data });
    await checkCopyKeys(storeFile, await copy(storeFile, () => {}), rules, displayPath(keyFile));
    return undefined;
  } catch (error) {
    return error instanceof StoreUnusableError ? error.message : undefined;
  } finally {
    if (directory !== undefined) rmSync(directory, { recursive: true });
  }
}
