/** Opens the embedded store of a data directory, with its encryption. */
import path from 'node:path';
import { adoptStoreKey, hasAdoptedKey } from '../../runtime/snapshots/encryption/store-key.js';
import { LmdbStore } from '../../runtime/snapshots/lmdb-store.js';
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import { ENCRYPTED_FORMAT, release } from '../../schemas/release.js';
import { type EncryptionOptions, loadEncryption } from '../control-plane/encryption.js';
import { ensureStoreKey, readStoreKey, storeKeyFileIn } from '../control-plane/store-key-file.js';
import type { ProcessContext } from '../process/process-ports.js';
import type { EncryptOptions } from '../../migrations/steps/encrypt-embedded-store.js';
import type { Random } from '../../runtime/process/random.js';
import { noteUndoneWork } from '../process/undone-work.js';
import { keepStoreKey } from '../control-plane/keep-store-key.js';

export interface EmbeddedStoreOptions extends EncryptionOptions {
  readonly onFatal: (error: Error) => void;
  /** Takes a snapshot of the closed store. Without it, a store keeps its format. */
  readonly snapshotBeforeUpgrade?: () => Promise<void>;
}

/** The version that has last upgraded or created the store. */
const VERSION_RECORD = 'cluster/version';

/** Throws StoreUnusableError. */
export async function openEmbeddedStore(
  options: EmbeddedStoreOptions,
  context: ProcessContext,
  incarnation: string,
): Promise<SnapshotStore> {
  const { clock, random, turn, logger, dataDirectory, cleanups } = context;
  const directory = path.join(dataDirectory, 'store');
  const keyFile = storeKeyFileIn(dataDirectory);
  const { onFatal, snapshotBeforeUpgrade } = options;
  const encryption = await loadEncryption(options);
  const { limits } = encryption;
  const opening = { directory, generationFile: `${directory}.next`, incarnation, clock, turn, limits, onFatal };
  let store = await LmdbStore.open(opening);
  try {
    const secret = await prepareKey(store, keyFile, random);
    const ports = { clock, random, logger, storeKey: { file: keyFile, secret } };
    let isCurrent = await hasCurrentVersion(store);
    if (!isCurrent && snapshotBeforeUpgrade) {
      // A start that lacks a key must leave the store in a format that the previous version opens.
      const checked = await encryption.wrap(store, { ...ports, readOnly: true });
      await checked.close();
      isCurrent = await upgradeStore({ ...opening, random, secret }, snapshotBeforeUpgrade, context);
      store = await LmdbStore.open(opening);
      if (isCurrent) await recordVersion(store);
    }
    const encrypted = await encryption.wrap(store, ports);
    cleanups.push(() => encrypted.close(), keepStoreKey(keyFile, secret, context));
    return encrypted;
  } catch (error) {
    await store.close();
    throw error;
  }
}

/** Generates a key only for a store that has adopted none. A store of an earlier format adopts it by its upgrade. */
async function prepareKey(store: LmdbStore, file: string, random: Random): Promise<Buffer> {
  const key = readStoreKey(file);
  if (await hasAdoptedKey(store, key)) return key.secret!;
  const secret = ensureStoreKey(file, random);
  if (store.fileFormat < ENCRYPTED_FORMAT) return secret;
  await Promise.all([adoptStoreKey(store, secret), recordVersion(store)]);
  return secret;
}

const recordVersion = (store: LmdbStore): Promise<void> =>
  store.putRecord(VERSION_RECORD, Buffer.from(release.version));

async function hasCurrentVersion(store: LmdbStore): Promise<boolean> {
  const recorded = await store.getRecord(VERSION_RECORD);
  return store.fileFormat >= ENCRYPTED_FORMAT && Buffer.from(recorded ?? []).toString() === release.version;
}

/** A failure does not stop the start, because it takes a running cluster to free a full disk. The next start retries. */
async function upgradeStore(
  options: EncryptOptions,
  snapshot: () => Promise<void>,
  { progress }: ProcessContext,
): Promise<boolean> {
  try {
    await snapshot();
    await (await import('../../migrations/steps/encrypt-embedded-store.js')).encryptEmbeddedStore(options);
    progress.print('The store is upgraded. `troupe backup snapshots` lists the snapshot that a rollback needs.');
    return true;
  } catch (error) {
    progress.print(`Warning: the store keeps its format until the next start: ${(error as Error).message}.`);
    noteUndoneWork();
    return false;
  }
}
