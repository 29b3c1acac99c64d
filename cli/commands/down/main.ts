/** `troupe down`. Without a cluster it succeeds, so that scripts can repeat it, unless another one runs. */
import { existsSync } from 'node:fs';
import { findCluster, requireDefaultDirectory } from '../../../client/find-cluster.js';
import { hasSystemd } from '../../../fleet/install/machine-plan.js';
import { FleetDirectory } from '../../../fleet/state/fleet-directory.js';
import { runningFleets } from '../../../fleet/state/running-fleets.js';
import { type DownOptions, down } from '../../../server/lifecycle/down.js';
import { commandLine } from '../../../server/process/command-line.js';
import { stderr } from '../../../server/process/terminal.js';
import { describeRunningClusters } from '../../cluster/describe-clusters.js';
import { isLocal, refuseElsewhere, requireLocal } from '../../cluster/require-cluster.js';
import { assertWritable } from '../../../server/node/data-directory.js';
import { findLostKey } from '../../../server/lifecycle/lost-keys.js';
import { type RunFile, runningCluster } from '../../../server/process/run-file.js';

/** `data` is undefined unless the user gave the flag. */
export async function runDown(data: string | undefined, options: DownOptions): Promise<void> {
  const candidate = findCluster({ data }, ['workingDirectory']);
  // A failed start may have left files in the default directory.
  if (!(candidate && isLocal(candidate)) && describeRunningClusters() === undefined)
    return down({ ...options, data: requireDefaultDirectory() });
  const found = requireLocal(candidate);
  if (found.fleet !== undefined) return refuseFleet(found.fleet, options.purge);
  if (options.purge) refuseElsewhere({ data }, ['workingDirectory']);
  else if (!options.yes) await assertKeepsKeys(found.data!);
  const isMissing = !existsSync(found.data!);
  await down({ ...options, data: found.data!, readEngineClaims });
  const running = isMissing && describeRunningClusters();
  if (running) stderr.line(`${running}.`);
}

async function assertKeepsKeys(data: string): Promise<void> {
  if (!existsSync(data)) return;
  assertWritable(data);
  const run = runningCluster(data);
  const cause = run && ((await findLostKey(data, run)) ?? (await findRemovedKey(data, run)));
  if (cause === undefined) return;
  throw new Error(
    `the cluster keeps running, because it may have the only copy of a key: ${cause}. Put the file back, or export the Secrets with kubectl; --yes stops it anyway`,
  );
}

async function findRemovedKey(data: string, { flags }: RunFile): Promise<string | undefined> {
  const file = flags?.['--encryption-config'];
  return file === undefined ? undefined : (await import('../../store-copy/missing-key.js')).findMissingKey(data, file);
}

async function readEngineClaims(dataDirectory: string): Promise<string[]> {
  return (await import('./engine-claims.js')).readEngineClaims(dataDirectory);
}

/** Stopping one machine neither stops a fleet, nor is it safe without a drain. */
function refuseFleet(file: string, purge: boolean): void {
  const { machine, cluster } = new FleetDirectory(file).read();
  const found = `${machine} belongs to the fleet ${cluster} (${file})`;
  if (purge)
    throw new Error(`${found}: to delete this machine's data, run \`${commandLine('reset')}\`; nothing was changed`);
  const supervisor = runningFleets(file).find(({ directory }) => directory.file === file);
  if (!supervisor) return void stderr.line(`${found}, and its processes are already stopped.`);
  const stop = hasSystemd() ? 'systemctl stop troupe-machine' : `kill ${supervisor.pid}`;
  throw new Error(
    `${found}, whose machines stop one by one: run \`${commandLine('machines', ['drain', machine])}\`, then \`${stop}\`; nothing was changed`,
  );
}
