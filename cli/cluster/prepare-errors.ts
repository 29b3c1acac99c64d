/** Fits the errors of a connection to the cluster. Some commands never connect, so a missing one is no error yet. */
import { existsSync } from 'node:fs';
import { type ClusterFlags, type FoundCluster, findCluster } from '../../client/find-cluster.js';
import { setMissingClusterAdvice } from '../../client/kubeconfig-files.js';
import { setStartCommand } from '../../client/start-command.js';
import { commandLine } from '../../server/process/command-line.js';

export async function prepareConnectionErrors(flags: ClusterFlags): Promise<void> {
  const found = findCluster(flags);
  if (found) setStartCommand(startCommandOf(found));
  if (!found?.kubeconfigs.some((file) => existsSync(file)))
    setMissingClusterAdvice((await import('./describe-clusters.js')).adviseOnMissingKubeconfig(found));
}

/** `status` shows how to start a fleet. */
function startCommandOf({ place, data, fleet }: FoundCluster): string {
  if (fleet !== undefined) return commandLine('status');
  return commandLine('up', data === undefined || place === 'workingDirectory' ? [] : ['--data', data]);
}
