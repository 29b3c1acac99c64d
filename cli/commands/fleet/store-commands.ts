/** Defines the `troupe store` commands for several Redis servers. */
import type { Command } from 'commander';
import { examples } from '../../../server/process/command-line.js';
import { parseJsonFormat } from '../../flags/shared-flags.js';
import { stdout } from '../../../server/process/terminal.js';

const servers = () => import('../../../fleet/store/store-servers.js');
const print = (text: string): void => void stdout.write(text);

export function addStoreServers(store: Command, withStoreFlags: (command: Command) => Command): void {
  withStoreFlags(store.command('list'))
    .description('List the Redis servers and the types that each holds')
    .option('-o, --output <format>', 'Output format: json', parseJsonFormat)
    .action(async (options) => print(await (await import('./store-list.js')).listServers(options)));
  withStoreFlags(store.command('add'))
    .description('Add a running Redis server to the store, or change its address')
    .argument('<name>', 'Name for the server')
    .argument('<url>', 'Address at which all hosts and gateways reach it, without credentials')
    .option('--ca-file <file>', "CA certificate of the server (default: the home server's CA)")
    .addHelpText('after', examples('store', ['add second rediss://10.0.0.7:6379 --ca-file redis-ca.crt']))
    .action(async (name, url, options) => print(await (await servers()).addServer(name, url, options)));
  withStoreFlags(store.command('move'))
    .description('Move a resource type to another Redis server while the cluster runs')
    .argument('<type>', 'Plural resource name, such as events or deployments.apps')
    .requiredOption('--to <name>', 'Name of the server, or home')
    .addHelpText('after', examples('store', ['move events --to second', 'move events --to home']))
    .action(async (type, options) =>
      print(await (await import('../../../fleet/store/store-move.js')).moveToServer(type, options)),
    );
  withStoreFlags(store.command('remove'))
    .description('Remove a Redis server that holds no types')
    .argument('<name>', 'Name of the server')
    .action(async (name, options) => print(await (await servers()).removeServer(name, options)));
  withStoreFlags(store.command('sync'))
    .description("Copy the cluster's Redis users from the home server to the added servers")
    .action(async (options) => print(await (await servers()).syncUsers(options)));
  withStoreFlags(store.command('snapshot'))
    .description('Write the data of all Redis servers, as of one moment, to one RDB file')
    .argument('<file>', 'File to create; it contains all secrets and is readable only by you')
    .action(async (file, options) =>
      print(await (await import('../../../fleet/backup/snapshot.js')).snapshot(file, options)),
    );
}
