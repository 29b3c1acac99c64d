/** The flags that select a cluster. */
import { type Command, Option } from 'commander';
import type { ConnectOptions } from '../../client/cluster-client.js';
import { setSelectedCluster } from '../../server/process/command-line.js';
import { CLUSTER_OPTIONS } from '../help-layout.js';

const option = (flags: string, description: string): Option =>
  new Option(flags, description).helpGroup(CLUSTER_OPTIONS);

/** Adds `--kubeconfig` and `--context`, for a command with its own default. `conflicts` names other options. */
export const withKubeconfig = (command: Command, description: string, conflicts: string[] = []): Command =>
  command
    .hook('preAction', () => setSelectedCluster(clusterArguments(command.opts())))
    .addOption(option('--kubeconfig <file>', description).conflicts(conflicts))
    .addOption(
      option('--context <name>', "The kubeconfig's context to use (default: the current one)").conflicts(conflicts),
    );

/** Adds the flags of `ConnectOptions`. */
export const withCluster = (command: Command): Command =>
  withKubeconfig(command, 'Path to the kubeconfig (default: $KUBECONFIG, or the one in the data directory)').addOption(
    option('--data-dir, --data <dir>', 'Data directory whose kubeconfig to use (default: ./.troupe)'),
  );

/** The arguments with which another command selects the same cluster. */
export const clusterArguments = ({ kubeconfig, data, context }: ConnectOptions): string[] => [
  ...(kubeconfig ? ['--kubeconfig', kubeconfig] : data ? ['--data', data] : []),
  ...(context === undefined ? [] : ['--context', context]),
];
