/** `troupe backup FILE`: writes the state of a running cluster to one file. */
import { closeSync, existsSync, openSync, readSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { renameDurablySync } from '../../runtime/process/atomic-file.js';
import { describeWrongRole, localControlPlaneNode } from '../../schemas/fleet/machines.js';
import { nodesOf } from '../../schemas/fleet/machine-record.js';
import { readLocalClaims } from '../maintenance/local-claims.js';
import { withCluster } from '../state/cluster-access.js';
import { readStoreMap } from '../store/read-store-map.js';
import { runOnPrimary } from '../store/redis-command.js';
import { FleetDirectory } from '../state/fleet-directory.js';
import { describeLostAddress } from '../state/own-address.js';
import { adminStoreEndpoint, storeAccess, withFormat } from '../store/store-access.js';
import { Progress } from '../../server/process/progress.js';
import { troupeVersion } from '../../server/process/version.js';
import { writeBackup } from './backup-file.js';
import { createPrivateDirectory } from './private-directory.js';

const API_DEADLINE_MS = 5_000;

export interface BackupOptions {
  readonly fleet: string;
}

/** Replaces an existing file only if it is a backup, and only once the new backup is complete. */
export async function backup(name: string, options: BackupOptions): Promise<void> {
  const directory = new FleetDirectory(options.fleet);
  const fleet = directory.read();
  if (!localControlPlaneNode(fleet)) throw new Error(describeWrongRole(fleet));
  const file = path.resolve(name);
  if (existsSync(file) && !isBackup(file))
    throw new Error(`${file} already exists and is not a backup: specify another file`);
  const progress = new Progress();
  const lostAddress = describeLostAddress(fleet);
  if (lostAddress !== undefined) progress.print(`Warning: ${lostAddress}`);
  const own = createPrivateDirectory(file);
  try {
    const copy = path.join(own, 'store.rdb');
    const made = new Date().toISOString();
    await progress.step('Copying the store', () => copyStore(directory, options, copy));
    const secrets = {
      ca: directory.secret('ca'),
      caKey: directory.secret('caKey'),
      redisAdmin: directory.secret('redisAdmin'),
      redisReplica: directory.secret('redisReplica'),
    };
    const format = await withFormat(storeAccess(options), (store) => store.inUse());
    const facts = { made, version: troupeVersion, format, fleet, machines: directory.readMachines(), secrets };
    const controlPlaneClaims = await readControlPlaneClaims(directory, options);
    await writeBackup(
      path.join(own, 'whole'),
      { ...facts, controlPlaneClaims, audit: directory.readAudit(), settings: directory.readSettings() },
      copy,
    );
    renameDurablySync(path.join(own, 'whole'), file);
  } finally {
    rmSync(own, { recursive: true });
  }
  progress.print(
    `Backed up cluster ${fleet.cluster} to ${file} (${Math.ceil(statSync(file).size / 1e6)} MB). The file contains all of the cluster's secrets: store it securely. Pod volumes are not included.`,
  );
}

/** Undefined if the API does not answer, because a backup must work without it. */
async function readControlPlaneClaims(directory: FleetDirectory, options: BackupOptions) {
  if (!existsSync(directory.kubeconfig)) return undefined;
  const nodes = directory
    .readMachines()
    .filter(({ address }) => address !== undefined)
    .flatMap(nodesOf);
  return withCluster(options, (_, client) =>
    Promise.race([readLocalClaims(nodes, client), pause(API_DEADLINE_MS, undefined, { ref: false })]),
  ).catch(() => undefined);
}

/** Writes an RDB file that includes every write acknowledged so far. */
async function copyStore(directory: FleetDirectory, options: BackupOptions, file: string): Promise<void> {
  const before = await readStoreMap(directory);
  if (before.servers.length === 0) {
    await runOnPrimary(directory, adminStoreEndpoint(directory.read()), ['--rdb', file]);
    // Otherwise a type may have left the server before the snapshot began.
    if ((await readStoreMap(directory)).version === before.version) return;
  }
  await (await import('./merge-servers.js')).mergeServers(options, file);
}

function isBackup(file: string): boolean {
  if (!statSync(file).isFile()) return false;
  const begin = Buffer.alloc(14);
  const fd = openSync(file, 'r');
  readSync(fd, begin);
  closeSync(fd);
  return begin.toString() === 'troupe-backup ';
}
