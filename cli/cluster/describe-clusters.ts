/** Names clusters in the messages of commands that found none, or not the right one. */
import { accessSync, constants } from 'node:fs';
import path from 'node:path';
import type { FoundCluster } from '../../client/find-cluster.js';
import { DATA_DIRECTORY, resolveDataDirectory } from '../../client/project-data.js';
import { findDistrust } from '../../client/trusted-directory.js';
import { runningFleets } from '../../fleet/state/running-fleets.js';
import { FLEET_FILE } from '../../schemas/fleet/machines.js';
import { runningClusters } from '../../server/process/running-clusters.js';
import { commandLine, displayPath } from '../../server/process/command-line.js';
import { visibleCluster } from '../../server/process/run-file.js';

/** More would not fit in a line that anyone reads. */
const LISTED_MAX = 8;

export function describeCluster({ kubeconfigs, data, fleet }: FoundCluster): string {
  if (data !== undefined) return `the cluster in ${displayPath(data)}`;
  if (fleet !== undefined) return `this machine's fleet (${fleet})`;
  return `the cluster of the kubeconfig ${kubeconfigs.join(path.delimiter)}`;
}

/** Returns a sentence without a period, or undefined if no cluster runs on this machine. */
export function describeRunningClusters(): string | undefined {
  const names = [
    ...runningClusters('/proc', [resolveDataDirectory(DATA_DIRECTORY)]).map(({ directory }) => displayPath(directory)),
    ...runningFleets(FLEET_FILE).map(({ fleet }) => `${fleet.data} (fleet ${fleet.cluster})`),
  ];
  if (names.length === 0) return undefined;
  const rest = names.length - LISTED_MAX;
  return `Running on this machine: ${names.slice(0, LISTED_MAX).join(', ')}${rest > 0 ? ` and ${rest} more` : ''}`;
}

/** For a command that prefers a running cluster in `./.troupe` to this machine's fleet. */
export const isDefaultClusterRunning = (): boolean =>
  findDistrust(DATA_DIRECTORY) === undefined && visibleCluster(resolveDataDirectory(DATA_DIRECTORY)) !== undefined;

export function withRunningClusters(message: string): string {
  const running = describeRunningClusters();
  return running === undefined ? message : `${message}. ${running}`;
}

/** Continues "no cluster found:". */
export function adviseOnMissingCluster(): string {
  const running = describeRunningClusters();
  return running === undefined
    ? `start one with \`${commandLine('up')}\`, or select one with --data DIR or KUBECONFIG`
    : `change to its project's directory, or select it with --data DIR or KUBECONFIG. ${running}`;
}

export function adviseOnMissingKubeconfig(found: FoundCluster | undefined): string {
  if (found?.fleet !== undefined)
    return 'only control-plane nodes have one, so run this command there, or set KUBECONFIG';
  // A directory that this user cannot enter is not recognized as a data directory.
  const directory = found && (found.data ?? path.dirname(found.kubeconfigs[0]!));
  if (directory !== undefined && isForbidden(directory))
    return `this user cannot read ${displayPath(directory)}, so run this command as its owner, or set KUBECONFIG`;
  return adviseOnMissingCluster();
}

function isForbidden(directory: string): boolean {
  try {
    accessSync(directory, constants.X_OK);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EACCES';
  }
}
