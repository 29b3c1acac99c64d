/** Defines `troupe logs`. */
import { type Command, Option } from 'commander';
import { examples } from '../../../server/process/command-line.js';
import { addToList } from '../../../server/flags/list-flag.js';
import { withCluster } from '../../flags/cluster-flags.js';
import { parseJsonFormat } from '../../flags/shared-flags.js';

const EXAMPLES = [
  'deploy/web --since 2h',
  "-A --grep 'timeout|refused' -i",
  '-l app=web -f',
  '--events -n shop --since 1d',
  'web-0 --purge',
];

export function addLogs(program: Command): void {
  withCluster(program.command('logs'))
    .description('Search and follow the logs of many pods at once, including deleted and crashed ones')
    .argument('[targets...]', 'Pod names, or one workload such as deploy/web (default: all pods of the namespace)')
    .option('-l, --selector <selector>', 'Only pods with these labels')
    .option('-n, --namespace <name>', "Namespace (default: the kubeconfig's)")
    .addOption(new Option('-A, --all-namespaces', 'Search all namespaces that you may read').conflicts('namespace'))
    .option('-c, --container <name>', 'Only this container; with --system, this process')
    .option('--node <names>', 'Only these nodes, comma-separated', addToList)
    .option('--since <time>', 'Only lines after this time: a duration such as 2h or 3d, or an RFC 3339 time')
    .addOption(new Option('--until <time>', 'Only lines before this time, in the same forms').conflicts('follow'))
    .option('--grep <pattern>', 'Only lines that match this regular expression (RE2 syntax)')
    .option('-F, --fixed-strings', 'Treat the pattern as plain text')
    .option('-i, --ignore-case', 'Ignore case in the pattern')
    .addOption(new Option('--stream <name>', 'Only this output stream').choices(['stdout', 'stderr']))
    .option('--tail <lines>', 'Number of newest lines to show, or "all" for all lines, container by container', '1000')
    .option('-f, --follow', 'Keep printing new lines, also those of new pods')
    .option('--timestamps', 'Show the time of each line')
    .option('--no-prefix', 'Do not show the pod and container of each line')
    .option('--events', 'Search archived Events instead of container logs')
    .addOption(new Option('--system', "Search Troupe's own logs instead of container logs").conflicts('events'))
    .option('--purge', 'Delete the selected logs from the archives (for administrators)')
    .option('--yes', 'With --purge, do not ask for confirmation')
    .option('--timeout <duration>', 'How long to wait for the nodes (default: 30s, or 1h with --tail all)')
    .option('-o, --output <format>', 'Output format: json, with one object per line', parseJsonFormat)
    .addHelpText(
      'after',
      `\nGaps and nodes that did not reply are reported on stderr.\nThe exit status is 2 if a node did not reply.\n${examples('logs', EXAMPLES)}`,
    )
    .action(async (targets, options, command: Command) =>
      (await import('./main.js')).runLogs(targets, options, command.getOptionValueSource('tail') === 'default'),
    );
}
