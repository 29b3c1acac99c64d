/** Defines the commands for the clusters of `troupe up` on this machine. */
import { type Command, Option } from 'commander';
import { parseDirectory } from '../../server/flags/shared-flags.js';
import { examples } from '../../server/process/command-line.js';
import { givenFlags } from '../flags/cluster-flags.js';
import { parseJsonFormat } from '../flags/shared-flags.js';

export function addDown(program: Command): void {
  program
    .command('down')
    .description('Stop a cluster of `troupe up` and remove its containers and network')
    .option('--data-dir, --data <dir>', 'Data directory of the cluster', parseDirectory, './.troupe')
    .option('--purge', "Also delete the cluster's data", false)
    .addOption(
      new Option('--keep-pods', 'Stop only Troupe; pods keep running and the next start adopts them').conflicts(
        'purge',
      ),
    )
    .option('--yes', 'Purge without asking, or stop even if a key file is lost', false)
    .option('--dry-run', 'Change nothing; with --purge, name the claims whose data would be deleted')
    .addHelpText('after', examples('down', ['', '--keep-pods', '--purge']))
    .action(async (options, command: Command) =>
      (await import('./down/main.js')).runDown(givenFlags(command).data, options),
    );
}

export function addStatus(program: Command): void {
  program
    .command('status')
    .description('List the clusters running on this machine')
    .option('--data-dir, --data <dir>', 'Show only the cluster in this data directory')
    .option('-o, --output <format>', 'Output format: json', parseJsonFormat)
    .action(async (options) => (await import('./status/main.js')).showStatus(options));
}
