/** `troupe store snapshot FILE`: the backup of a manually installed cluster with several Redis servers. */
import { existsSync, rmSync } from 'node:fs';
import path from 'node:path';
import type { StoreOptions } from '../store/store-access.js';
import { findOtherData } from '../store/other-clusters.js';
import { type StoreSession, withStoreSession } from '../store/store-session.js';
import { mergeServers } from './merge-servers.js';
import { createPrivateDirectory } from './private-directory.js';
import { renameDurablySync } from '../../runtime/process/atomic-file.js';

/** Returns the text to print. */
export async function snapshot(name: string, options: StoreOptions): Promise<string> {
  const file = path.resolve(name);
  if (existsSync(file)) throw new Error(`${file} already exists: specify another file`);
  const findOthers = async ({ home }: StoreSession) => findOtherData(await home.store.reader(), home.cluster);
  const others = await withStoreSession(options, findOthers, { readOnly: true });
  const own = createPrivateDirectory(file);
  try {
    await mergeServers(options, path.join(own, 'store.rdb'));
    renameDurablySync(path.join(own, 'store.rdb'), file);
  } finally {
    rmSync(own, { recursive: true });
  }
  const warning = `Warning: the file lacks ${others.join(', ')} on the same Redis, so restore it on another server.\n`;
  return `${others.length > 0 ? warning : ''}Wrote ${file}. It contains all of the cluster's secrets: store it securely.\n`;
}
