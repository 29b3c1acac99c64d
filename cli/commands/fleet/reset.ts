/** `troupe reset`. Without a fleet it succeeds, so that scripts can repeat it, unless the user may mean another cluster. */
import path from 'node:path';
import { findCluster } from '../../../client/find-cluster.js';
import { type ResetOptions, reset } from '../../../fleet/install/reset.js';
import { readInstallManifest } from '../../../fleet/state/install-manifest.js';
import { commandLine, dataFlag } from '../../../server/process/command-line.js';
import { describeCluster, describeRunningClusters } from '../../cluster/describe-clusters.js';

export async function runReset(options: ResetOptions): Promise<void> {
  if (!readInstallManifest(path.dirname(options.fleet))) refuseOtherClusters(options);
  await reset(options);
}

function refuseOtherClusters({ fleet }: ResetOptions): void {
  const found = findCluster({ fleet }, ['fleet']);
  if (found?.fleet !== undefined) return;
  if (found?.data !== undefined)
    throw new Error(
      `found ${describeCluster(found)}, which is not a fleet: to delete it, run \`${commandLine('down', [...dataFlag(found.data), '--purge'])}\`; nothing was changed`,
    );
  const running = describeRunningClusters();
  if (running !== undefined) throw new Error(`no cluster found: this machine is not part of a fleet. ${running}`);
}
