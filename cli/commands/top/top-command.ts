/** Defines `troupe top`. */
import { Argument, type Command, Option } from 'commander';
import { examples } from '../../../server/process/command-line.js';
import { withCluster } from '../../flags/cluster-flags.js';
import { parseJsonFormat } from '../../flags/shared-flags.js';

const EXAMPLES = [
  '--since 2h',
  'deploy/web -n shop --since 7d --containers',
  '-A --sort-by memory',
  'nodes --since 24h',
];

export function addTop(program: Command): void {
  withCluster(program.command('top'))
    .description('Show the CPU, memory, throttling, traffic and restarts of pods or nodes over the last seven days')
    .addArgument(
      new Argument('[target...]', 'A pod name, a workload such as deploy/web, or "nodes" and optional node names'),
    )
    .option('--since <duration>', 'How far to look back, e.g. 30m, 2h or 7d', '15m')
    .option('-n, --namespace <name>', 'Namespace (default: from the kubeconfig)')
    .option('-A, --all-namespaces', 'Show all namespaces that you may read')
    .option('-l, --selector <selector>', 'Label selector, e.g. app=web')
    .option('--containers', 'Show each container')
    .addOption(new Option('--sort-by <column>', 'Sort by the highest usage').choices(['cpu', 'memory', 'restarts']))
    .option('-o, --output <format>', 'Output format: json', parseJsonFormat)
    .addHelpText(
      'after',
      `\nIncludes pods that have been deleted. For current usage, run kubectl top.\n${examples('top', EXAMPLES)}`,
    )
    .action(async (target, options) => (await import('./main.js')).showTop(target, options));
}
