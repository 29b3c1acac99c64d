/** Defines `troupe cluster`. */
import { Argument, type Command } from 'commander';
import { parseDirectory } from '../../../server/flags/shared-flags.js';
import { examples } from '../../../server/process/command-line.js';

const load = (): Promise<typeof import('./main.js')> => import('./main.js');

const kindArgument = (): Argument => new Argument('<kind>', 'Kind of part').choices(['host', 'node']);

const withData = (command: Command): Command =>
  command.option(
    '--data-dir, --data <dir>',
    'Data directory of the cluster; also found in parent directories (default: ./.troupe)',
    parseDirectory,
  );

export function addCluster(program: Command): void {
  const cluster = program
    .command('cluster')
    .description('Add and remove hosts and nodes of a running cluster that was started with --hosts')
    .helpCommand(false)
    .addHelpText('after', examples('cluster', ['add host', 'add node --site shop-1', 'remove node node-3']));
  withData(cluster.command('add'))
    .description('Add a host, which takes its share of the shards, or a node')
    .addArgument(kindArgument())
    .option('--site <name>', 'Put the node into this Site, which is created if it does not exist')
    .action(async (kind, options) => (await load()).add(kind, options));
  withData(cluster.command('remove'))
    .description('Remove a host after it has handed over its shards, or drain a node and delete it with its volumes')
    .addArgument(kindArgument())
    .argument('<name>', 'Its name, as `troupe status` lists it')
    .option('--yes', 'Delete the claims on the node, and its pods that have no controller, without asking', false)
    .action(async (kind, name, options) => (await load()).remove(kind, name, options));
}
