/** Defines `troupe doctor`. */
import { type Command, Option } from 'commander';
import { examples } from '../../../server/process/command-line.js';
import { withKubeconfig } from '../../flags/cluster-flags.js';
import { parseJsonFormat } from '../../flags/shared-flags.js';
import { parseDirectory } from '../../../server/flags/shared-flags.js';

export function addDoctor(program: Command): void {
  const localOptions = ['data', 'fleet', 'bus', 'store'];
  withKubeconfig(program.command('doctor'), 'Check the cluster of this kubeconfig, through its API only', localOptions)
    .description("Show problems, test each node's data path, check the security settings, and suggest fixes")
    .option(
      '--data-dir, --data <dir>',
      `Data directory of the cluster or of a gateway; if no cluster runs there, this machine's fleet is checked (default: "./.troupe")`,
      parseDirectory,
    )
    .addOption(new Option('--fleet <file>', "Path to this machine's fleet file").conflicts('data'))
    .addOption(new Option('--data-path', 'Only test the data path').conflicts(['bus', 'store']))
    .addOption(new Option('--node <name>', 'Only test the data path of this node').conflicts(['bus', 'store']))
    .option('--bus <url>', 'NATS URL that the cluster uses, to check it too')
    .option('--store <url>', 'Redis URL that the cluster uses, to check it too')
    .option('-o, --output <format>', 'Output format: json', parseJsonFormat)
    .addHelpText(
      'after',
      examples('doctor', ['', '--data /var/lib/troupe -o json', '--kubeconfig ~/.kube/config --node m2']),
    )
    .action(async (options) => (await import('./main.js')).runDoctor(options));
}
