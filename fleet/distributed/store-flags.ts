/** Where the store of a distributed cluster is, for an administrator. */
import { distributedPath } from '../../server/distributed/layout.js';
import { commandLine, dataFlag, displayPath } from '../../server/process/command-line.js';
import type { StoreOptions } from '../store/store-access.js';
import { LOOPBACK } from './choose-ports.js';
import { readStatus } from './status-file.js';
import { STORE_KEY_FILE } from '../../server/process/machine-directories.js';

/** A restore puts the store here, and the next start loads it into Redis. */
export const stagedStoreFile = (data: string): string => distributedPath(data, 'restored-store', 'data.mdb');

/** Has the version that last upgraded the store. Release 0.3.0, which had no store key, wrote none. */
export const versionFileOf = (data: string): string => distributedPath(data, 'version');

/** The gateway's copy of the store key. */
export const gatewayKeyFileOf = (data: string): string => distributedPath(data, 'gateway-1', STORE_KEY_FILE);

export const adminStoreFlags = (data: string, cluster: string, port: number): StoreOptions => ({
  fleet: '',
  cluster,
  store: `rediss://troupe.admin@${LOOPBACK}:${port}`,
  storePasswordFile: distributedPath(data, 'keys', 'admin.password'),
  storeCaFile: distributedPath(data, 'keys', 'servers.crt'),
});

/** Throws one line unless the cluster runs. */
export function runningStoreFlags(data: string): StoreOptions {
  const { cluster, storePort } = readStatus(data) ?? {};
  if (cluster !== undefined && storePort !== undefined) return adminStoreFlags(data, cluster, storePort);
  throw new Error(
    `the cluster in ${displayPath(data)} is not running this version: start it with \`${commandLine('up', dataFlag(data))}\``,
  );
}
