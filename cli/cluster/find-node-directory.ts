/** Finds the data directory of this machine's node. */
import path from 'node:path';
import type { FoundCluster } from '../../client/find-cluster.js';
import { FleetDirectory } from '../../fleet/state/fleet-directory.js';
import { readPersistedMachine } from '../../server/node/persisted-machine.js';
import { displayPath } from '../../server/process/command-line.js';
import { requireLocal } from './require-cluster.js';

/** Also accepts the directory that holds a node's, such as a machine's. */
export function findNodeDirectory(cluster: FoundCluster | undefined): string {
  const { data, fleet } = requireLocal(cluster);
  const parent = data ?? new FleetDirectory(fleet!).read().data;
  const found = [parent, path.join(parent, 'node')].find((directory) => readPersistedMachine(directory));
  if (found !== undefined) return path.resolve(found);
  throw new Error(
    `no node found in ${displayPath(path.resolve(parent))}: start one, use sudo if root runs it, or pass --data`,
  );
}
