/** `troupe backup FILE`: writes the state of a running cluster to one file. */
import { closeSync, existsSync, openSync, readSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { renameDurablySync } from '../../runtime/process/atomic-file.js';
import { sleep, SystemClock } from '../../runtime/process/clock.js';
import type { StoreMap } from '../../runtime/snapshots/servers/store-map.js';
import { nodesOf } from '../../schemas/fleet/machine-record.js';
import { readLocalClaims } from '../maintenance/local-claims.js';
import { withCluster } from '../state/cluster-access.js';
import { readStoreMap } from '../store/read-store-map.js';
import { runOnPrimary } from '../store/redis-command.js';
import { FleetDirectory } from '../state/fleet-directory.js';
import { describeLostAddress } from '../state/own-address.js';
import { adminStoreEndpoint, storeAccess, withFormat } from '../store/store-access.js';
import { troupeVersion } from '../../server/process/version.js';
import { type AnyMetadata, writeBackup } from './backup-file.js';
import { createPrivateDirectory } from './private-directory.js';
import { ensureFleetStoreKey } from '../state/fleet-store-key.js';
import type { BackupKey } from './backup-seal.js';
import { hasAdoptedKey } from '../../runtime/snapshots/encryption/store-key.js';
import { ENCRYPTION_FLAG, rulesOf } from '../settings/setting-changes.js';

const API_DEADLINE_MS = 5_000;

export interface BackupOptions {
  readonly fleet: string;
}

/** Copies the store to a new file. `warn` gets what the user should know. */
export type CopyCluster = (file: string, warn: (line: string) => void) => Promise<AnyMetadata>;

/** Returns the keys that open the file. Without any, it is not encrypted. */
export type ChooseKeys = (metadata: AnyMetadata, storeFile: string) => Promise<readonly BackupKey[]>;

/** Empty if the cluster has no store key. */
export const storeKeyOf = ({ storeKey }: AnyMetadata): BackupKey[] =>
  storeKey === undefined ? [] : [{ source: "the cluster's store.key", secret: Buffer.from(storeKey, 'base64') }];

/** Replaces an existing file only if it is a backup, and only once the new backup is complete. Returns its keys. */
export async function backup(
  file: string,
  copy: CopyCluster,
  warn: (line: string) => void,
  chooseKeys?: ChooseKeys,
): Promise<readonly BackupKey[]> {
  if (existsSync(file) && !startsWith(file, 'troupe-backup '))
    throw new Error(`${file} already exists and is not a backup: specify another file`);
  const own = createPrivateDirectory(file);
  try {
    const [store, whole] = [path.join(own, 'store.copy'), path.join(own, 'whole')];
    const metadata = await copy(store, warn);
    await assertRestorable(metadata, store);
    const keys = (await chooseKeys?.(metadata, store)) ?? [];
    await writeBackup(whole, metadata, store, keys);
    renameDurablySync(whole, file);
    return keys;
  } finally {
    rmSync(own, { recursive: true });
  }
}

/** The user may have edited the file of keys since the start. A fleet's file changes only by a restart, which checks it. */
async function assertRestorable(metadata: AnyMetadata, storeFile: string): Promise<void> {
  const rules = 'fleet' in metadata || !metadata.start ? [] : rulesOf(metadata.start);
  if (rules.length === 0) return;
  const { checkCopyKeys } = await import('./check-copy-keys.js');
  await checkCopyKeys(storeFile, metadata, rules, `the file of ${ENCRYPTION_FLAG}`).catch((error: Error) => {
    throw new Error(`the backup could not be restored: ${error.message}`);
  });
}

export const copyFleet =
  (options: BackupOptions): CopyCluster =>
  async (file, warn) => {
    const directory = new FleetDirectory(options.fleet);
    const fleet = directory.read();
    const lostAddress = describeLostAddress(fleet);
    if (lostAddress !== undefined) warn(lostAddress);
    const made = new Date().toISOString();
    const format = await copyStore(directory, options, file, warn);
    const secrets = {
      ca: directory.secret('ca'),
      caKey: directory.secret('caKey'),
      redisAdmin: directory.secret('redisAdmin'),
      redisReplica: directory.secret('redisReplica'),
    };
    const facts = { made, version: troupeVersion, format, fleet, machines: directory.readMachines(), secrets };
    const controlPlaneClaims = await readControlPlaneClaims(directory, options);
    const storeKey = ensureFleetStoreKey(directory)?.toString('base64');
    return { ...facts, storeKey, controlPlaneClaims, audit: directory.readAudit(), settings: directory.readSettings() };
  };

/** Undefined if the API does not answer, because a backup must work without it. */
async function readControlPlaneClaims(directory: FleetDirectory, options: BackupOptions) {
  if (!existsSync(directory.kubeconfig)) return undefined;
  const nodes = directory
    .readMachines()
    .filter(({ address }) => address !== undefined)
    .flatMap(nodesOf);
  return withCluster(options, (_, client) =>
    Promise.race([readLocalClaims(nodes, client), sleep(new SystemClock(), API_DEADLINE_MS).then(() => undefined)]),
  ).catch(() => undefined);
}

/** Writes an RDB file, and resolves with its storage format. */
async function copyStore(
  directory: FleetDirectory,
  options: BackupOptions,
  file: string,
  warn: (line: string) => void,
): Promise<number> {
  const map = await readStoreMap(directory).catch((error: Error) => error);
  if (map instanceof Error) {
    const { format, warning } = await (await import('./copy-replica.js')).copyReplica(directory, options, file, map);
    warn(warning);
    return format;
  }
  await copyPrimary(directory, options, file, map);
  return withFormat(storeAccess(options), async (store) => {
    // With a missing or wrong key, nobody could restore the backup.
    await hasAdoptedKey(store, { file: directory.path('storeKey'), secret: ensureFleetStoreKey(directory) });
    return store.inUse();
  });
}

/** The file includes every write acknowledged so far. */
async function copyPrimary(
  directory: FleetDirectory,
  options: BackupOptions,
  file: string,
  before: StoreMap,
): Promise<void> {
  if (before.servers.length === 0) {
    await runOnPrimary(directory, adminStoreEndpoint(directory.read()), ['--rdb', file]);
    // Otherwise a type may have left the server before the snapshot began.
    if ((await readStoreMap(directory)).version === before.version) return;
  }
  await (await import('./merge-servers.js')).mergeServers(options, file);
}

/** `magic` is in Latin-1. */
export function startsWith(file: string, magic: string): boolean {
  if (!statSync(file, { throwIfNoEntry: false })?.isFile()) return false;
  const begin = Buffer.alloc(magic.length);
  const fd = openSync(file, 'r');
  readSync(fd, begin);
  closeSync(fd);
  return begin.toString('latin1') === magic;
}
