/** The flags of `troupe restore --namespace`, which exclude those that set up a machine. */
import { type Command, Option } from 'commander';
import { setSelectedCluster } from '../../../server/process/command-line.js';
import { clusterArguments, VOLUME_PLACES, withKubeconfig } from '../../flags/cluster-flags.js';
import { chooseKubeconfig } from '../../flags/cluster-or-fleet.js';
import type { NamespaceOptions } from './restore-namespace.js';

const OWN = ['namespace', 'as', 'node', 'hostPath', 'asIs', 'kubeconfig', 'context'];
const SHARED = [
  'recoveryFile',
  'at',
  'snapshot',
  'target',
  'envFile',
  'caFile',
  'sshKey',
  'sshKnownHosts',
  'data',
  'fleet',
  'yes',
  'overwrite',
  'dryRun',
];

export const withNamespaceFlags = (restore: Command): Command =>
  withKubeconfig(
    restore,
    'With --namespace: path to the kubeconfig (default: $KUBECONFIG, or the one in the data directory)',
  )
    .option('-n, --namespace <name>', 'Restore only this namespace with its volumes, into the running cluster')
    .option('--as <name>', 'With --namespace: restore a copy with this name')
    .option(
      '--node <name>',
      'With --namespace: put the volumes on this node (default: their old one, or a suitable one)',
    )
    .addOption(
      new Option('--host-path <path>', 'With --namespace: restore only this host path, on this machine').conflicts([
        'as',
        'node',
      ]),
    )
    .addOption(
      new Option('--as-is', 'With --host-path: restore nothing, and start the pods that wait for it').conflicts([
        'overwrite',
        'at',
        'snapshot',
      ]),
    )
    .addOption(
      new Option('--overwrite', 'Move the existing files of host paths aside, and restore them').conflicts('as'),
    );

/** Runs `restoreCluster` instead if no namespace is named. */
export async function restoreNamespaceOr(command: Command, restoreCluster: () => Promise<void>): Promise<void> {
  const isGiven = (name: string) => command.getOptionValueSource(name) === 'cli';
  const isAllowed = (name: string) => SHARED.includes(name) || OWN.includes(name) === isGiven('namespace');
  const wrong = command.options.find((option) => isGiven(option.attributeName()) && !isAllowed(option.attributeName()));
  if (wrong) throw new Error(`${wrong.long} ${isGiven('namespace') ? 'does not apply to' : 'needs'} --namespace`);
  const all = command.opts<NamespaceOptions & { hostPath?: string }>();
  // The default of --data is for a new machine.
  const given = { ...all, data: isGiven('data') ? all.data : undefined };
  const options = { ...given, kubeconfig: chooseKubeconfig(given, VOLUME_PLACES) };
  setSelectedCluster(isGiven('namespace') ? clusterArguments(options) : []);
  if (!isGiven('namespace')) return restoreCluster();
  if (command.args.length > 0)
    throw new Error('a backup file restores only the whole cluster: use --recovery-file with --namespace');
  (await import('../../cluster/require-cluster.js')).refuseElsewhere(given, VOLUME_PLACES);
  const { hostPath } = options;
  if (hostPath !== undefined) return (await import('./restore-host-path.js')).restoreHostPath({ ...options, hostPath });
  if (isGiven('asIs')) throw new Error('--as-is needs --host-path');
  await (await import('./restore-namespace.js')).restoreNamespace(options);
}
