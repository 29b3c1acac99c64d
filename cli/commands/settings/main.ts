/** Passes `troupe settings` and `troupe restart` to the code for the kind of cluster that they find. */
import { findCluster, type Place } from '../../../client/find-cluster.js';
import type { ChangeOptions } from '../../../fleet/settings/change-settings.js';
import { excludedFlags } from '../../../fleet/settings/setting-flags.js';
import { knownClusterId } from '../../../server/node/cluster-id.js';
import { displayPath } from '../../../server/process/command-line.js';
import { withRunningClusters } from '../../cluster/describe-clusters.js';
import { requireLocal, warnOfOtherCluster } from '../../cluster/require-cluster.js';

interface Options extends ChangeOptions {
  readonly data?: string;
  readonly allowUnsafe?: boolean;
}

/** Returns the data directory of a cluster of `troupe up`, or undefined for the fleet. */
function findDataDirectory(
  options: Options,
  first: readonly Place[] = ['fleet', 'workingDirectory'],
): string | undefined {
  // In a fleet, --kubeconfig only provides credentials.
  const found = findCluster({ data: options.data, fleet: options.fleet }, first);
  if (found?.fleet !== undefined) {
    warnOfOtherCluster(found);
    return undefined;
  }
  const { data } = requireLocal(findCluster(options, first));
  if (options.context !== undefined) throw new Error('--context applies only to a fleet: use --data DIR');
  if (data === undefined || knownClusterId(data) !== undefined) return data;
  throw new Error(withRunningClusters(`no cluster found in ${displayPath(data)}`));
}

export async function list(options: Options): Promise<void> {
  const data = findDataDirectory(options);
  if (data === undefined) return (await import('./show-fleet.js')).listSettings(options);
  return (await import('./show-single-node.js')).listSettings(data, options.output);
}

export async function get(name: string, options: Options): Promise<void> {
  const data = findDataDirectory(options);
  if (data === undefined) return (await import('./show-fleet.js')).getSetting(name, options);
  return (await import('./show-single-node.js')).getSetting(data, name);
}

export async function set(options: Options): Promise<void> {
  const data = findDataDirectory(options);
  if (data !== undefined) return (await import('./change-single-node.js')).setSettings(data, options);
  const refused = Object.keys(options.settings ?? {}).find((flag) => flag in excludedFlags);
  if (refused !== undefined) throw new Error(`${refused} does not apply here: ${excludedFlags[refused]}`);
  return (await import('../../../fleet/settings/change-settings.js')).setSettings(options);
}

export async function unset(names: readonly string[], options: Options): Promise<void> {
  const data = findDataDirectory(options);
  if (data !== undefined) return (await import('./change-single-node.js')).unsetSettings(data, names, options);
  return (await import('../../../fleet/settings/change-settings.js')).unsetSettings(names, options);
}

export async function restart(options: Options): Promise<void> {
  const data = findDataDirectory(options, ['workingDirectory']);
  if (data === undefined)
    return (await import('../../../fleet/maintenance/planned-restart.js')).restartFleetMachine(options);
  return (await import('./restart-single-node.js')).restartSingleNode(data);
}
