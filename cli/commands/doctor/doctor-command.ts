/** Defines `troupe doctor`. */
import { type Command, Option } from 'commander';
import { examples } from '../../../server/process/command-line.js';
import { folderName, jsonOnly } from '../../flags/shared-flags.js';

export function addDoctor(program: Command): void {
  program
    .command('doctor')
    .description('Looks for what is open in a running cluster, and names what mends it; fails where something is bad.')
    .option(
      '--data <dir>',
      `its data directory, or that of a gateway; without a cluster there, this machine's fleet (default: "./.troupe")`,
      folderName,
    )
    .addOption(new Option('--fleet <file>', 'the fleet file of this machine').conflicts('data'))
    .option('--bus <url>', "how the cluster's processes reach NATS, to judge that too")
    .option('--store <url>', 'how they reach Redis')
    .option('-o, --output <format>', 'json', jsonOnly)
    .addHelpText('after', examples('doctor', ['', '--data /var/lib/troupe -o json']))
    .action(async (options) => (await import('./main.js')).doctor(options));
}
