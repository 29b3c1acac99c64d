/** Defines `troupe user`, which manages users with client certificates. */
import { type Command, InvalidArgumentError } from 'commander';
import { examples } from '../../../server/process/command-line.js';
import { withCluster } from '../../flags/cluster-flags.js';
import { parseJsonFormat } from '../../flags/shared-flags.js';

const DAYS_MAX = 365;

export function addUsers(program: Command): void {
  const user = program
    .command('user')
    .alias('users')
    .description('Add, list and remove users with client certificates')
    .helpCommand(false);
  withCluster(user.command('add'))
    .description("Create a kubeconfig for a user; RBAC roles determine the user's access")
    .argument('<name>', 'User name, e.g. jane or jane@example.com', parseUserName)
    .option('--group <name>', 'Group to add the user to; repeatable', collectGroups)
    .option('--days <count>', `Certificate validity in days, at most ${DAYS_MAX}`, parseDays, DAYS_MAX)
    .option('--out <file>', 'Path of the kubeconfig to write (default: ./NAME.kubeconfig)')
    .option(
      '--server <url>',
      'API server URL as the user reaches it (default: the one in your kubeconfig)',
      parseServerUrl,
    )
    .option('--renew', 'Issue a new certificate to an existing user; the old one stays valid until it expires')
    .addHelpText('after', examples('user', ['add jane --group dev --days 30']))
    .action(async (name, options) => (await import('./add-user.js')).addUser(name, options));
  withCluster(user.command('list'))
    .description('List users with their groups and certificate expiry')
    .option('-o, --output <format>', 'Output format: json', parseJsonFormat)
    .action(async (options) => (await import('./list-users.js')).listUsers(options));
  withCluster(user.command('remove').alias('delete'))
    .description("Revoke a user's certificates and remove the user's role bindings")
    .argument('<name>', 'User name', parseUserName)
    .option('--force', 'Also revoke an unlisted user, whose certificate was issued another way')
    .addHelpText('after', examples('user', ['remove jane']))
    .action(async (name, options) => (await import('./remove-user.js')).removeUser(name, options));
}

function parseUserName(text: string): string {
  if (text === 'kubernetes-admin')
    throw new InvalidArgumentError("This name is reserved for the cluster's built-in administrator.");
  if (!/^[\p{L}\p{N}][\p{L}\p{N}._@+-]{0,63}$/u.test(text))
    throw new InvalidArgumentError('Must be at most 64 letters, digits or . _ @ + - and start with a letter or digit.');
  return text;
}

function collectGroups(text: string, before: readonly string[] = []): readonly string[] {
  if (text.startsWith('system:'))
    throw new InvalidArgumentError(
      'Groups that start with system: are reserved. To create an administrator, run: kubectl create clusterrolebinding NAME --clusterrole=cluster-admin --user=NAME',
    );
  if (!/^[^\s,\p{C}]{1,64}$/u.test(text))
    throw new InvalidArgumentError('Must be 1 to 64 characters, without spaces or commas.');
  return [...before, text];
}

function parseDays(text: string): number {
  const days = Number(text);
  if (!Number.isInteger(days) || days < 1 || days > DAYS_MAX)
    throw new InvalidArgumentError(`Must be an integer from 1 to ${DAYS_MAX}.`);
  return days;
}

function parseServerUrl(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url?.protocol !== 'https:' || url.pathname !== '/')
    throw new InvalidArgumentError('Must be https://HOST:PORT, such as https://10.0.0.1:6443.');
  return url.origin;
}
