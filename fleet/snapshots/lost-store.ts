/** Refuses to start a cluster whose store is gone. It would be empty, and its snapshots would displace the good ones. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { checkDataFile } from '../../runtime/snapshots/data-file-check.js';
import { StoreUnusableError } from '../../runtime/snapshots/snapshot-store.js';
import { knownClusterId } from '../../server/node/cluster-id.js';
import { commandLine, dataFlag, displayPath } from '../../server/process/command-line.js';
import { listSnapshots } from './local-snapshots.js';
import { type Fleet, localControlPlaneNode } from '../../schemas/fleet/machines.js';

const REDIS_DATA = ['appendonlydir', 'appendonly.aof', 'dump.rdb'];

/** Throws a one-line Error. A cluster gets its ID only after its embedded store exists. */
export function assertHasEmbeddedStore(data: string): void {
  const file = path.join(data, 'store', 'data.mdb');
  if (existsSync(file) || (knownClusterId(data) === undefined && listSnapshots(data).length === 0)) return;
  throw new Error(describeLostStore(data, `${displayPath(file)} is missing`));
}

/** Returns an error that names the newest snapshot, if a start has failed because the cluster's data file is damaged. */
export function explainDamagedStore(data: string, failure: unknown): Error | undefined {
  if (!(failure instanceof StoreUnusableError) || knownClusterId(data) === undefined) return undefined;
  try {
    checkDataFile(path.join(data, 'store', 'data.mdb'));
    return undefined;
  } catch (error) {
    if (!(error instanceof StoreUnusableError)) return undefined;
    const cause = error.message.slice(0, error.message.lastIndexOf(': ')); // Without the general advice.
    return new StoreUnusableError(describeLostStore(data, cause));
  }
}

/** Throws a one-line Error. With several control-plane nodes, an empty Redis may be a new replica. */
export function assertHasFleetStore(fleet: Fleet): void {
  if (fleet.controlMachines.length > 1 || !localControlPlaneNode(fleet)) return;
  const redis = path.join(fleet.data, 'redis');
  const snapshot = listSnapshots(fleet.data).at(-1)?.file;
  if (snapshot === undefined || REDIS_DATA.some((name) => existsSync(path.join(redis, name)))) return;
  throw new Error(
    `the cluster has lost its store, because Redis' files in ${redis} are missing: put them back, or restore a backup or the snapshot ${snapshot} (see docs/operations/restore.md#multi-node-cluster)`,
  );
}

export function describeLostStore(data: string, cause: string): string {
  const snapshot = listSnapshots(data).at(-1)?.file;
  const [source, file] = snapshot === undefined ? ['a backup', 'FILE'] : ['the newest snapshot', displayPath(snapshot)];
  const restore = commandLine('restore', [file, ...dataFlag(data)]);
  const purge = commandLine('down', [...dataFlag(data), '--purge']);
  return `the cluster in ${displayPath(data)} has lost its store, because ${cause}: put it back, or restore ${source} with \`${restore}\`; \`${purge}\` deletes the cluster and its volumes instead`;
}
