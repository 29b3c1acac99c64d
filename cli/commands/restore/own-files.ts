/** Finds the user's files that a cluster goes on reading after a restore in place, so that edits still take effect. */
import { existsSync } from 'node:fs';
import { storeKeyOf } from '../../../fleet/backup/backup.js';
import type { SingleNodeMetadata } from '../../../fleet/backup/backup-file.js';
import { withStoreCopy } from '../../../fleet/backup/store-copy.js';
import { ENCRYPTION_FLAG } from '../../../fleet/settings/setting-changes.js';
import { settingCatalog } from '../../../fleet/settings/setting-flags.js';
import { toStartRecord } from '../../../migrations/readers/cli/flags/up/start-record.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import { tryReadText } from '../../../runtime/process/try-read.js';
import { openEncryption } from '../../../runtime/snapshots/encryption/open-encryption.js';
import type { SnapshotStore } from '../../../runtime/snapshots/snapshot-store.js';
import type { SettingFlags } from '../../../schemas/fleet/settings.js';
import { encryptionFile } from '../../../server/control-plane/encryption-file.js';
import { parseStoreKey, storeKeyFileIn } from '../../../server/control-plane/store-key-file.js';
import { type LastStart, readLastStart } from '../../../server/process/last-start.js';
import { processPorts } from '../../../server/process/process-ports.js';
import { Progress } from '../../../server/process/progress.js';
import { hasLifetime } from '../../flags/up/flag-lifetimes.js';
import { pickFlags } from '../../flags/up/flag-values.js';
import { readKeptConfigFile } from '../../flags/up/kept-config-file.js';
import type { StartRecord } from '../../flags/up/kept-settings.js';

export interface OwnFiles {
  /** The flags whose files exist and suit the restored store. */
  readonly usable: SettingFlags;
  /** The other flags that name files. The backup's copies replace them. */
  readonly unusable: SettingFlags;
  /** The file of `--config`. */
  readonly config?: string | undefined;
  /** The cluster's own settings, if they name files and can start the restored store. */
  readonly kept?: (LastStart & StartRecord) | undefined;
}

/** Reads only. `store` is the backup's LMDB file. */
export async function findOwnFiles(data: string, store: string, metadata: SingleNodeMetadata): Promise<OwnFiles> {
  const last = readOwnStart(data);
  if (!last) return { usable: {}, unusable: {} };
  const inConfigFile = readOwnConfig(last, data);
  const flags = {
    ...pickFlags(last.flags, (flag) => !inConfigFile || hasLifetime(flag, 'revocable')),
    ...inConfigFile,
    ...last.settings,
    ...last.pending,
  };
  const files = pickFlags(flags, isCopiedIntoBackups);
  const [keys] = files[ENCRYPTION_FLAG] ?? [];
  const hasKeys = keys !== undefined && (await canDecrypt(keys, data, store, metadata));
  const usable = pickFlags(files, (flag) => (flag === ENCRYPTION_FLAG ? hasKeys : files[flag]!.every(existsSync)));
  const saved = metadata.start?.flags ?? {};
  const namesFiles = last.config !== undefined || Object.keys(files).length > 0;
  const isEmbedded = !('--store' in flags) && !('--bus' in flags);
  // The restored store needs the backup's keys even if the cluster has stopped using any.
  const lacksKeys: SettingFlags = ENCRYPTION_FLAG in saved && keys === undefined ? { [ENCRYPTION_FLAG]: [] } : {};
  const unusable = { ...pickFlags(files, (flag) => !(flag in usable)), ...lacksKeys };
  const canStart = inConfigFile !== undefined && isEmbedded && Object.keys(unusable).every((flag) => flag in saved);
  return { usable, unusable, config: last.config?.file, kept: namesFiles && canStart ? last : undefined };
}

function isCopiedIntoBackups(flag: string): boolean {
  const setting = settingCatalog().get(flag);
  return setting !== undefined && setting.isPath && !setting.isPerMachine && flag !== '--audit-log-path';
}

/** A restore also repairs a damaged record. */
function readOwnStart(data: string): (LastStart & StartRecord) | undefined {
  try {
    const last = readLastStart(data);
    return last && { ...last, ...toStartRecord(last) };
  } catch {
    return undefined;
  }
}

/** Undefined if the cluster has a configuration file that it cannot start with. */
function readOwnConfig({ config }: StartRecord, data: string): SettingFlags | undefined {
  try {
    return config && !existsSync(config.cwd) ? undefined : readKeptConfigFile(config, data);
  } catch {
    return undefined;
  }
}

async function canDecrypt(file: string, data: string, store: string, metadata: SingleNodeMetadata): Promise<boolean> {
  const { flags = {}, files = {} } = metadata.start ?? {};
  if (tryReadText(file) === files[flags[ENCRYPTION_FLAG]?.at(-1) ?? '']) return true;
  const keyFile = storeKeyFileIn(data);
  const storeKey = { file: keyFile, secret: storeKeyOf(metadata)[0]?.secret ?? parseStoreKey(tryReadText(keyFile)) };
  const ports = { ...processPorts(silentLogger, new Progress()), storeKey, readOnly: true };
  return withStoreCopy(store, async (raw) => {
    try {
      const opened = await openEncryption(raw, encryptionFile(file), ports);
      await readAllObjects(opened).finally(() => opened.close());
      return true;
    } catch {
      return false;
    }
  });
}

/** Opening checks only the keys. A file without the provider `identity` also cannot read what is in plain text. */
async function readAllObjects(store: SnapshotStore): Promise<void> {
  for (const type of await store.types()) for await (const page of store.load(type)) void page;
}
