/** Snapshots and restores the Redis store of a distributed cluster. */
import { constants, copyFileSync, existsSync, rmSync } from 'node:fs';
import path from 'node:path';
import { RUNNING_FORMAT_MIN } from '../../migrations/steps/storage-format.js';
import { renameDurablySync } from '../../runtime/process/atomic-file.js';
import { ensureDirectory } from '../../runtime/process/make-directory.js';
import { copyStore } from '../../runtime/snapshots/copy-store.js';
import { encryptedLimits } from '../../runtime/snapshots/encryption/is-encrypted.js';
import { DATA_FILE } from '../../runtime/snapshots/lmdb-open.js';
import { LmdbStore } from '../../runtime/snapshots/lmdb-store.js';
import { clusterPattern, clusterTag } from '../../runtime/snapshots/redis/redis-keys.js';
import { RedisStore, type RedisStoreOptions } from '../../runtime/snapshots/redis-store.js';
import { writeSeenGeneration } from '../../runtime/snapshots/seen-generation.js';
import { generationAt } from '../../runtime/snapshots/type-ledger.js';
import { storeKeyFileIn } from '../../server/control-plane/store-key-file.js';
import { knownClusterId } from '../../server/node/cluster-id.js';
import type { ProcessPorts } from '../../server/process/process-ports.js';
import { troupeVersion } from '../../server/process/version.js';
import type { CopyCluster } from '../backup/backup.js';
import { copySharedStore } from '../backup/copy-shared-store.js';
import { type StoreOptions, storeAccess, withFormat } from '../store/store-access.js';
import { gatewayKeyFileOf, stagedStoreFile } from './store-flags.js';
import { forgetFingerprint, recoverAcceptedKey } from '../../server/control-plane/keep-store-key.js';
import { hasAdoptedKey } from '../../runtime/snapshots/encryption/store-key.js';

/** A cluster that was restarted several times a minute has generations ahead of the clock. */
const SKIPPED_GENERATIONS = 60;

export const copyDistributed =
  (data: string, flags: StoreOptions): CopyCluster =>
  async (file) => {
    const [made, clusterId] = [new Date().toISOString(), knownClusterId(data)!];
    await copySharedStore(flags, clusterId, file);
    const keyFile = storeKeyFileIn(data);
    const secret = recoverAcceptedKey(keyFile, gatewayKeyFileOf(data));
    // With a missing or wrong key, nobody could restore the snapshot.
    await withFormat(storeAccess(flags), (store) => hasAdoptedKey(store, { file: keyFile, secret }));
    const storeKey = secret?.toString('base64');
    return { made, version: troupeVersion, clusterId, storeKey, wasShared: true };
  };

/** Has the next start replace the store with the LMDB file of a backup. */
export function stageStore(data: string, file: string): void {
  forgetFingerprint(gatewayKeyFileOf(data)); // The backup may have another key.
  const staged = stagedStoreFile(data);
  rmSync(path.dirname(staged), { recursive: true, force: true });
  ensureDirectory(path.dirname(staged), 0o700);
  copyFileSync(file, `${staged}.new`, constants.COPYFILE_FICLONE);
  renameDurablySync(`${staged}.new`, staged);
}

/** Only Redis may run. The staged file is removed last, so an interrupted call is repeated by the next start. */
export async function loadStagedStore(data: string, flags: StoreOptions, ports: ProcessPorts): Promise<void> {
  const directory = path.dirname(stagedStoreFile(data));
  if (!existsSync(path.join(directory, DATA_FILE))) return;
  const generationFile = path.join(directory, 'generation');
  writeSeenGeneration(generationFile, generationAt(ports.clock.now()) + SKIPPED_GENERATIONS);
  const from = await LmdbStore.open({ ...ports, directory, generationFile, incarnation: 'restore' });
  try {
    const limits = { ...encryptedLimits, logEntriesMax: 1 };
    const durability = { level: 'fsync' } as const;
    const opening = { ...storeAccess(flags), ...ports, limits, durability, incarnation: 'restore' };
    await withStore(opening, (store) => empty(store, opening.cluster, Math.max(from.fileFormat, RUNNING_FORMAT_MIN)));
    await withStore(opening, async (to) => {
      for (const name of from.recordNames()) await to.putRecord(name, (await from.getRecord(name))!);
      await copyStore(from, to, (_, { bytes }) => bytes);
    });
  } finally {
    await from.close();
  }
  // A file that came back after a power cut would undo all later changes.
  renameDurablySync(stagedStoreFile(data), path.join(directory, 'loaded'));
  rmSync(directory, { recursive: true });
}

async function withStore(options: RedisStoreOptions, work: (store: RedisStore) => Promise<void>): Promise<void> {
  const store = await RedisStore.open(options);
  await work(store).finally(() => store.close());
}

/** With another `birth`, the types start at a new generation, so that no resourceVersion is used twice. */
async function empty(store: RedisStore, cluster: string, format: number): Promise<void> {
  const [link, record] = [await store.reader(), `${clusterTag(cluster)}:cluster`];
  for (const key of (await link.call('KEYS', clusterPattern(cluster))) as string[])
    if (key !== record) await link.call('DEL', key);
  await link.call('HSET', record, 'format', format, 'birth', 'restored');
}
