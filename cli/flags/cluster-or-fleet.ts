/** The flags of commands that use this machine's fleet if it has one, and otherwise a kubeconfig. */
import type { Command } from 'commander';
import { type ClusterFlags, findCluster, type Place } from '../../client/find-cluster.js';
import { VOLUME_PLACES, withCluster } from './cluster-flags.js';
import { withFleetFlag } from './shared-flags.js';

/** The value of `--kubeconfig` with which a connection goes to the fleet, if that is found in the first places. */
export function chooseKubeconfig(flags: ClusterFlags, first: readonly Place[]): string | undefined {
  const found = findCluster(flags, first);
  return found?.fleet === undefined || found.place === 'KUBECONFIG' ? flags.kubeconfig : found.kubeconfigs[0];
}

export const withClusterOrFleet = (command: Command, first = VOLUME_PLACES): Command =>
  withCluster(
    withFleetFlag(command).hook(
      'preAction',
      () => void command.setOptionValue('kubeconfig', chooseKubeconfig(command.opts(), first)),
    ),
  );
