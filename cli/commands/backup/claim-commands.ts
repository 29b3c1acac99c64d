/** Defines `troupe backup now`, `list`, `verify` and `dump`, which work from any machine. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import { type ClusterFlags, findCluster, type Place } from '../../../client/find-cluster.js';
import { formatTime, parseTime } from '../../../schemas/meta/time.js';
import { examples } from '../../../server/process/command-line.js';
import { VOLUME_PLACES, withCluster } from '../../flags/cluster-flags.js';
import { parseJsonFormat, withFleetFlag } from '../../flags/shared-flags.js';

export const atOption = (): Option =>
  new Option(
    '--at <time>',
    'Use the newest backup that is not after this time, such as 2027-01-31T12:00:00Z',
  ).argParser((text) => {
    if (Number.isNaN(parseTime(text))) throw new InvalidArgumentError('Must be a time such as 2027-01-31T12:00:00Z.');
    return formatTime(parseTime(text));
  });

export function parseSnapshotId(text: string): string {
  if (/^[0-9a-f]{8,64}$/.test(text)) return text;
  throw new InvalidArgumentError('A snapshot ID has at least 8 hexadecimal digits, as `troupe backup list` shows it.');
}

export const snapshotOption = (description: string, flag = '--snapshot'): Option =>
  new Option(`${flag} <id>`, description).argParser(parseSnapshotId).conflicts('at');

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

export function addClaimCommands(backup: Command, withCredentialFlags: (command: Command) => Command): void {
  const withTarget = (command: Command): Command =>
    withCredentialFlags(withClusterOrFleet(command))
      .option('--recovery-file <file>', 'Take the key from this file, and use no cluster')
      .option('--target <target>', 'The new address of the target, or a copy of it')
      .option('--yes', 'Download restic without asking');
  withClusterOrFleet(backup.command('now'))
    .description('Start a backup, and wait for it')
    .option('-n, --namespace <name>', "Back up only this namespace's claims")
    .addHelpText('after', examples('backup now', ['', '-n shop']))
    .action(async (options) => (await import('./now.js')).backUpNow(options));
  withTarget(backup.command('list'))
    .description("Show each claim's last backup or why it has none, or all that the target has")
    .argument('[claim]', 'Show all snapshots of this NAMESPACE/CLAIM')
    .option('-n, --namespace <name>', 'Show only this namespace')
    .option('--all', 'Read the target itself, which also has deleted claims and namespaces; --recovery-file implies it')
    .option('-o, --output <format>', 'Output format: json', parseJsonFormat)
    .addHelpText('after', examples('backup list', ['', 'shop/db', '--recovery-file shop.recovery']))
    .action(async (claim, options) => (await import('./list-backups.js')).listBackups(claim, options));
  withTarget(backup.command('verify'))
    .description('Restore a backup into scratch space on this machine, and compare its checksums')
    .addOption(atOption())
    .addOption(snapshotOption('Verify the snapshot of the cluster that has this ID, and its volumes'))
    .option('-n, --namespace <name>', "Verify only this namespace's claims")
    .option('--scratch <dir>', 'A directory with room for the largest volume', '/var/tmp')
    .addHelpText('after', examples('backup verify', ['', '--recovery-file shop.recovery --scratch /mnt/spare']))
    .action(async (options) => (await import('./verify.js')).verify(options));
  withTarget(backup.command('dump'))
    .description("Write a claim's snapshot to standard output: its command's output, or else a tar archive")
    .argument('<claim>', 'NAMESPACE/CLAIM')
    .addOption(atOption())
    .addOption(snapshotOption("Write the claim's snapshot that has this ID"))
    .addHelpText('after', examples('backup dump', ['shop/db > db.sql']))
    .action(async (claim, options) => (await import('./dump.js')).dump(claim, options));
}
