/** Chooses how to copy the store of a local cluster. */
import type { LocalCluster } from '../../features/backups/cluster/local-cluster.js';
import { type CopyCluster, copyFleet } from '../../fleet/backup/backup.js';
import { readLayout } from '../../server/distributed/layout.js';

/** The versions that a fleet installs have no LMDB, so only a cluster of `troupe up` loads it. */
export function copyCluster({ data, fleet }: LocalCluster, { mayOmitFlags = false } = {}): CopyCluster {
  if (fleet) return copyFleet({ fleet });
  return async (file, warn) => (await import('./copy-single-node.js')).copySingleNode(data, mayOmitFlags)(file, warn);
}

export async function copierOf(cluster: LocalCluster): Promise<CopyCluster> {
  if (cluster.fleet || !readLayout(cluster.data)) return copyCluster(cluster, { mayOmitFlags: true });
  const { copyDistributed } = await import('../../fleet/distributed/own-store.js');
  const { runningStoreFlags } = await import('../../fleet/distributed/store-flags.js');
  return copyDistributed(cluster.data, runningStoreFlags(cluster.data));
}
