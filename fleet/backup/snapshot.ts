/** `troupe store snapshot FILE`: the backup of a manually installed cluster with several Redis servers. */
import { existsSync, rmSync } from 'node:fs';
import path from 'node:path';
import type { StoreOptions } from '../store/store-access.js';
import { mergeServers } from './merge-servers.js';
import { createPrivateDirectory } from './private-directory.js';
import { renameDurablySync } from '../../runtime/process/atomic-file.js';

/** Returns the text to print. */
export async function snapshot(name: string, options: StoreOptions): Promise<string> {
  const file = path.resolve(name);
  if (existsSync(file)) throw new Error(`${file} already exists: specify another file`);
  const own = createPrivateDirectory(file);
  try {
    await mergeServers(options, path.join(own, 'store.rdb'));
    renameDurablySync(path.join(own, 'store.rdb'), file);
  } finally {
    rmSync(own, { recursive: true });
  }
  return `Wrote ${file}. It contains all of the cluster's secrets: store it securely.\n`;
}
