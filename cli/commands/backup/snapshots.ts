/** `troupe backup snapshot` and `troupe backup snapshots`. */
import { findCluster } from '../../../client/find-cluster.js';
import type { LocalCluster } from '../../../features/backups/cluster/local-cluster.js';
import { listSnapshots, readSnapshotFailure } from '../../../fleet/snapshots/local-snapshots.js';
import { takeSnapshot } from '../../../fleet/backup/take-snapshot.js';
import { readLayout } from '../../../server/distributed/layout.js';
import { assertReadable } from '../../../server/process/assert-readable.js';
import { commandLine, displayPath } from '../../../server/process/command-line.js';
import { SNAPSHOTS_DIRECTORY } from '../../../server/process/machine-directories.js';
import { columnsOf } from '../../../server/process/table.js';
import { stdout } from '../../../server/process/terminal.js';
import { type OwnClusterOptions, ownClusterFlags, requireOwnCluster, STORE_PLACES } from '../../cluster/own-cluster.js';
import { copierOf } from '../../store-copy/copy-cluster.js';
import { nameCluster } from './save-file.js';

export async function snapshotNow(options: OwnClusterOptions & { readonly beforeUpgrade?: boolean }): Promise<void> {
  const cluster = findSnapshotCluster(options);
  const file = await takeSnapshot(cluster.data, options.beforeUpgrade ? 'upgrade' : 'regular', await copierOf(cluster));
  stdout.line(
    `Saved the store of cluster ${nameCluster(cluster)} to ${displayPath(file)}. Pod volumes are not included.`,
  );
}

/** Throws after the list if the last snapshot has failed. */
export function printSnapshots(options: OwnClusterOptions): void {
  const cluster = findSnapshotCluster(options);
  assertReadable(`${cluster.data}/${SNAPSHOTS_DIRECTORY}`);
  const rows = listSnapshots(cluster.data).map(({ made, kind, bytes, file }) => [
    made,
    kind,
    `${Math.ceil(bytes / 1e6)} MB`,
    displayPath(file),
  ]);
  const takeOne = commandLine('backup', ['snapshot', ...ownClusterFlags(cluster)]);
  if (rows.length > 0) stdout.lines(columnsOf([['TIME', 'KIND', 'SIZE', 'FILE'], ...rows]));
  else
    stdout.line(
      `Cluster ${nameCluster(cluster)} has no snapshot yet. The first is taken five minutes after the start, or by \`${takeOne}\`.`,
    );
  const failure = readSnapshotFailure(cluster.data);
  if (failure !== undefined) throw new Error(`the last snapshot failed: ${failure}`);
}

/** A distributed cluster has snapshots, although it has no other backups. */
function findSnapshotCluster({ fleet, data }: OwnClusterOptions): LocalCluster {
  const found = findCluster({ fleet, data }, STORE_PLACES)?.data;
  return found !== undefined && readLayout(found) ? { data: found } : requireOwnCluster({ fleet, data });
}
