/** Fits the errors of a connection to the cluster. Some commands never connect, so a missing one is no error yet. */
import { existsSync } from 'node:fs';
import { type ClusterFlags, type FoundCluster, findCluster } from '../../client/find-cluster.js';
import { setMissingClusterAdvice } from '../../client/kubeconfig-files.js';
import { setStartCommand } from '../../client/start-command.js';
import { printWarning } from '../../client/warnings.js';
import { tryReadJson } from '../../runtime/process/try-read.js';
import type { Fleet } from '../../schemas/fleet/machines.js';
import { commandLine } from '../../server/process/command-line.js';

export async function prepareConnectionErrors(flags: ClusterFlags): Promise<void> {
  const found = findCluster(flags);
  if (found) setStartCommand(startCommandOf(found));
  if (!found?.kubeconfigs.some((file) => existsSync(file)))
    setMissingClusterAdvice((await import('./describe-clusters.js')).adviseOnMissingKubeconfig(found));
}

/** A request to the lost address of this machine's fleet would only time out. */
export async function warnOfLostAddress(flags: ClusterFlags): Promise<void> {
  const file = findCluster(flags)?.fleet;
  const fleet = file === undefined ? undefined : tryReadJson<Fleet>(file);
  if (!fleet?.controlMachines) return;
  const problem = (await import('../../fleet/state/own-address.js')).describeLostAddress(fleet);
  if (problem) printWarning(problem);
}

/** `status` shows how to start a fleet. */
function startCommandOf({ place, data, fleet }: FoundCluster): string {
  if (fleet !== undefined) return commandLine('status');
  return commandLine('up', data === undefined || place === 'workingDirectory' ? [] : ['--data', data]);
}
