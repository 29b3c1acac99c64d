/** Copies the store of a cluster of `troupe up`, with what a restore needs of its data directory. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { hasSharedStore } from '../../features/backups/cluster/local-cluster.js';
import type { CopyCluster } from '../../fleet/backup/backup.js';
import { readSeenGeneration } from '../../runtime/snapshots/seen-generation.js';
import { knownClusterId } from '../../server/node/cluster-id.js';
import { networkFile } from '../../server/node/machine-network.js';
import { machineFiles } from '../../server/node/persisted-machine.js';
import { displayPath } from '../../server/process/command-line.js';
import { visibleCluster } from '../../server/process/run-file.js';
import { troupeVersion } from '../../server/process/version.js';
import { readStartFlags, parseLastStart } from '../flags/up/start-flags-of-backup.js';
import { checkStoreFile, copyLmdbStore, readRecordOfCopy } from '../../runtime/snapshots/lmdb-copy.js';
import type { SettingValues } from '../../schemas/fleet/settings.js';
import { ENCRYPTED_FORMAT } from '../../schemas/release.js';
import { readStoreKey, storeKeyFileIn } from '../../server/control-plane/store-key-file.js';
import { withStoreCopy } from '../../fleet/backup/store-copy.js';
import { hasAdoptedKey } from '../../runtime/snapshots/encryption/store-key.js';

/** A snapshot is worth having even if a file that a flag names is gone. */
function readFlags(data: string, mayOmitFlags: boolean): SettingValues | undefined {
  try {
    return readStartFlags(data);
  } catch (error) {
    if (mayOmitFlags) return undefined;
    throw error;
  }
}

/** With a missing or wrong key, nobody could restore the backup. Throws StoreUnusableError. */
async function readOwnStoreKey(data: string, storeFile: string, isClean: boolean): Promise<string | undefined> {
  const key = readStoreKey(storeKeyFileIn(data));
  if (isClean) await hasAdoptedKey({ getRecord: (name) => readRecordOfCopy(storeFile, name) }, key);
  else if (checkStoreFile(storeFile) >= ENCRYPTED_FORMAT)
    await withStoreCopy(storeFile, (store) => hasAdoptedKey(store, key));
  return key.secret?.toString('base64');
}

export function copySingleNode(data: string, mayOmitFlags: boolean): CopyCluster {
  return async (file, warn) => {
    const [made, clusterId, start] = [new Date().toISOString(), knownClusterId(data), readFlags(data, mayOmitFlags)];
    if (!clusterId) throw new Error(`${displayPath(data)} has no cluster-id file: start the cluster once`);
    if (!start && visibleCluster(data)?.flags?.['--store'])
      throw new Error(
        `the cluster in ${displayPath(data)} is stored in Redis, but has no record of the flags of its last start: restart it`,
      );
    if (!start)
      warn(
        'the cluster has no record of its last start, so the backup lacks its flags and any --encryption-config file.',
      );
    const wasShared = hasSharedStore(data) || undefined;
    if (wasShared) await copyFromRedis(data, clusterId, file);
    const isClean = wasShared ?? (await copyLmdbStore(path.join(data, 'store'), file)).isClean;
    const storeKey = await readOwnStoreKey(data, file, isClean);
    const names = [...machineFiles, networkFile].filter((name) => existsSync(path.join(data, name)));
    const files = Object.fromEntries(names.map((name) => [name, readFileSync(path.join(data, name), 'utf8')]));
    const generation = readSeenGeneration(path.join(data, 'store.next'));
    return {
      made,
      version: troupeVersion,
      clusterId,
      generation,
      dataDirectory: data,
      files,
      start,
      wasShared,
      storeKey,
    };
  };
}

async function copyFromRedis(data: string, clusterId: string, file: string): Promise<void> {
  const flags = parseLastStart(data)!;
  const [store, storeCaFile, cluster] = ['--store', '--store-ca-file', '--cluster'].map((flag) => flags[flag]?.at(-1));
  const options = { fleet: '', store: store!, ...(storeCaFile && { storeCaFile }), ...(cluster && { cluster }) };
  await (await import('../../fleet/backup/copy-shared-store.js')).copySharedStore(options, clusterId, file);
}
