/** The flags that select a cluster. */
import { type Command, Option } from 'commander';
import type { ConnectOptions } from '../../client/cluster-client.js';
import type { ClusterFlags, Place } from '../../client/find-cluster.js';
import { setSelectedCluster } from '../../server/process/command-line.js';
import { CLUSTER_OPTIONS } from '../help-layout.js';

const option = (flags: string, description: string): Option =>
  new Option(flags, description).helpGroup(CLUSTER_OPTIONS);

/** The flags that select a cluster, without a default of `--data`, which would hide every other cluster. */
export const givenFlags = (command: Command): ClusterFlags => ({
  ...command.opts<ClusterFlags>(),
  data: command.getOptionValueSource('data') === 'default' ? undefined : command.getOptionValue('data'),
});

/** The commands that back up, restore and move volumes look here first. */
export const VOLUME_PLACES: readonly Place[] = ['KUBECONFIG', 'workingDirectory', 'controlPlane'];

/** Adds `--kubeconfig` and `--context`, for a command with its own default. `conflicts` names other options. */
export const withKubeconfig = (command: Command, description: string, conflicts: string[] = []): Command =>
  command
    .hook('preAction', async () => {
      setSelectedCluster(clusterArguments(command.opts()));
      await (await import('../cluster/prepare-errors.js')).prepareConnectionErrors(givenFlags(command));
    })
    .addOption(option('--kubeconfig <file>', description).conflicts(conflicts))
    .addOption(
      option('--context <name>', "The kubeconfig's context to use (default: the current one)").conflicts(conflicts),
    );

export const withDataFlag = (command: Command): Command =>
  command.addOption(
    option(
      '--data-dir, --data <dir>',
      'Data directory of the cluster; also found in parent directories (default: ./.troupe)',
    ),
  );

/** Adds the flags of `ConnectOptions`. */
export const withCluster = (command: Command): Command =>
  withDataFlag(
    withKubeconfig(command, 'Path to the kubeconfig (default: $KUBECONFIG, or the one in the data directory)'),
  ).hook('preAction', async () =>
    (await import('../cluster/prepare-errors.js')).warnOfLostAddress(givenFlags(command)),
  );

/** Makes a command that deletes or replaces stored data refuse a cluster that is neither named nor in these places. */
export const deletingData = (command: Command, places: readonly Place[]): Command =>
  command.hook('preAction', async () =>
    (await import('../cluster/require-cluster.js')).refuseElsewhere(command.opts(), places),
  );

/** Makes a command refuse anything but this machine's fleet, or a Redis that `--store` names. */
export const needingFleet = (command: Command, instead?: string): Command =>
  command.hook('preAction', async () => {
    const options = command.optsWithGlobals();
    if (options['store'] === undefined) (await import('../cluster/require-cluster.js')).requireFleet(options, instead);
  });

/** The arguments with which another command selects the same cluster. */
export const clusterArguments = ({ kubeconfig, data, context }: ConnectOptions): string[] => [
  ...(kubeconfig ? ['--kubeconfig', kubeconfig] : data ? ['--data', data] : []),
  ...(context === undefined ? [] : ['--context', context]),
];
