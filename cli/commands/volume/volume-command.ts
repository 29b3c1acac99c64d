/** Defines `troupe volume`. */
import { type Command, Option } from 'commander';
import { examples } from '../../../server/process/command-line.js';
import { atOption, snapshotOption } from '../../flags/backup-flags.js';
import { deletingData, VOLUME_PLACES, withCluster } from '../../flags/cluster-flags.js';
import { withClusterOrFleet } from '../../flags/cluster-or-fleet.js';
import { parseJsonFormat } from '../../flags/shared-flags.js';
import { timeoutOption } from '../../flags/timeout-flag.js';

const withDeletedClaim = (command: Command): Command =>
  withCluster(command)
    .argument('<claim>', 'The deleted claim, as NAMESPACE/CLAIM')
    .option('--volume <name>', 'Which volume, if a claim of this name was deleted several times')
    .option('--node <name>', 'Which copy, if several nodes have one of this volume');

export function addVolume(program: Command): void {
  const volume = program
    .command('volume')
    .alias('volumes')
    .helpCommand(false)
    .description('List, restore and move persistent volumes')
    .addHelpText('after', examples('volume', ['list', 'list --deleted', 'undelete shop/data']));
  withCluster(volume.command('list'))
    .alias('ls')
    .description('List claims with their volumes and nodes')
    .option('--deleted', 'List the deleted built-in volumes, which nodes keep for 24 hours')
    .option('-n, --namespace <name>', 'Show only this namespace')
    .option('-o, --output <format>', 'Output format: json', parseJsonFormat)
    .addHelpText('after', examples('volume list', ['', '--deleted -n shop']))
    .action(async (options) => (await import('./list.js')).listVolumes(options));
  withDeletedClaim(volume.command('undelete'))
    .description('Create a deleted claim again, with its data, labels and annotations')
    .option(
      '--from-deleted-namespace',
      'Give the data of a deleted namespace to the new one of that name; for administrators',
    )
    .addOption(timeoutOption().default(60_000, '1m'))
    .addHelpText('after', examples('volume undelete', ['shop/data', 'shop/data --from-deleted-namespace']))
    .action(async (claim, options) => (await import('./undelete.js')).undelete(claim, options));
  withDeletedClaim(deletingData(volume.command('purge'), ['KUBECONFIG', 'workingDirectory']))
    .description('Erase a deleted volume now; for administrators')
    .option('--yes', 'Do not ask for confirmation')
    .addHelpText('after', examples('volume purge', ['shop/data']))
    .action(async (claim, options) => (await import('./purge.js')).purge(claim, options));
  addTransfers(volume);
}

function addTransfers(volume: Command): void {
  withClusterOrFleet(deletingData(volume.command('restore'), VOLUME_PLACES))
    .description("Replace a claim's data with its backup and restart its pods, or create a deleted claim again")
    .argument('<claims...>', 'Claims of one namespace, as NAMESPACE/CLAIM')
    .addOption(atOption())
    .addOption(
      snapshotOption('Use the snapshot with this ID, and for further claims those of the same backup', '--from'),
    )
    .option('--as <name>', 'Restore into a new claim with this name, and leave the original alone')
    .option('--node <name>', "Restore on this node (default: the claim's); for administrators")
    .addOption(new Option('--empty', 'Replace the data with an empty volume').conflicts(['at', 'from', 'as']))
    .option('--dry-run', 'Only show what would be replaced')
    .option('--yes', 'Do not ask for confirmation')
    .addHelpText('after', examples('volume restore', ['shop/db', 'shop/db --at 2027-01-31T12:00:00Z --as db-copy']))
    .action(async (claims, options) => (await import('./restore.js')).restoreVolumes(claims, options));
  withClusterOrFleet(volume.command('move'))
    .description('Move a claim, and those that share its pods, to another node; for administrators')
    .argument('<claim>', 'NAMESPACE/CLAIM')
    .requiredOption('--to <node>', 'The new node')
    .option('--leave-host-paths', 'Move although its pods write to host paths, which stay behind')
    .addHelpText('after', examples('volume move', ['shop/db --to m3']))
    .action(async (claim, options) => (await import('./transfer.js')).moveVolume(claim, options));
}
