/** Finds the cluster whose control plane is on this machine. */
import { type FoundCluster, findCluster, type Place } from '../../client/find-cluster.js';
import {
  hasEmbeddedStore,
  hasInstallation,
  hasSharedStore,
  type LocalCluster,
} from '../../features/backups/cluster/local-cluster.js';
import { FleetDirectory } from '../../fleet/state/fleet-directory.js';
import { describeWrongRole, FLEET_FILE, localControlPlaneNode } from '../../schemas/fleet/machines.js';
import { dataFlag } from '../../server/process/command-line.js';
import { describeCluster, withRunningClusters } from './describe-clusters.js';
import { assertNotDistributed, requireLocal } from './require-cluster.js';

export interface OwnClusterOptions {
  readonly fleet: string;
  readonly data?: string | undefined;
}

/** The commands that need a cluster's store look here first. */
export const STORE_PLACES: readonly Place[] = ['fleet', 'workingDirectory'];

/** Undefined unless this user can read the cluster's store on this machine. Throws on a worker. */
export function toOwnCluster({ data, fleet: file }: FoundCluster): LocalCluster | undefined {
  if (data !== undefined) assertNotDistributed(data, 'has no backups');
  if (data !== undefined) return hasEmbeddedStore(data) || hasSharedStore(data) ? { data } : undefined;
  const directory = file === undefined ? undefined : new FleetDirectory(file);
  if (!directory?.exists) return undefined;
  const fleet = directory.read();
  if (!localControlPlaneNode(fleet)) throw new Error(describeWrongRole(fleet));
  return { data: fleet.data, fleet: directory.file };
}

/** Finds a cluster only by the flags and in `STORE_PLACES`. */
export function findOwnCluster({ fleet, data }: OwnClusterOptions): LocalCluster | undefined {
  const found = findCluster({ fleet, data }, STORE_PLACES);
  return found && (found.place === 'flag' || STORE_PLACES.includes(found.place)) ? toOwnCluster(found) : undefined;
}

export function requireOwnCluster({ fleet, data }: OwnClusterOptions): LocalCluster {
  const found = requireLocal(findCluster({ fleet, data }, STORE_PLACES));
  const own = toOwnCluster(found);
  if (own) return own;
  const fix = 'run this on a control-plane node, or name the directory of `troupe up` with --data';
  throw new Error(withRunningClusters(`${describeCluster(found)} has no store that this user can read: ${fix}`));
}

/** For a cluster that has backups. A second installation on a shared store would suspend them. */
export function assertSavesCluster(cluster: LocalCluster): void {
  if (!cluster.fleet && hasSharedStore(cluster.data) && !hasInstallation(cluster))
    throw new Error(
      'backups were enabled on another machine: run this there, or if that is gone, run `troupe backup resume` here first',
    );
}

/** The flags with which another of these commands selects the cluster. */
export const ownClusterFlags = ({ data, fleet }: LocalCluster): string[] =>
  fleet === undefined ? dataFlag(data) : fleet === FLEET_FILE ? [] : ['--fleet', fleet];
