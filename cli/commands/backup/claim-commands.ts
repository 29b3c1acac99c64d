/** Defines `troupe backup now`, `list`, `verify` and `dump`, which work from any machine. */
import type { Command } from 'commander';
import { examples } from '../../../server/process/command-line.js';
import { atOption, snapshotOption, withCredentialFlags } from '../../flags/backup-flags.js';
import { withClusterOrFleet } from '../../flags/cluster-or-fleet.js';
import { parseJsonFormat } from '../../flags/shared-flags.js';

export function addClaimCommands(backup: Command): void {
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
