/** Defines `troupe user`, which manages users with client certificates. */
import { type Command, InvalidArgumentError } from 'commander';
import { examples } from '../../../server/process/command-line.js';
import { jsonOnly } from '../../flags/shared-flags.js';

const DAYS_MAX = 365;

export function addUsers(program: Command): void {
  const user = program
    .command('user')
    .description('Gives people kubeconfigs with certificates of their own: add, list, remove.')
    .helpCommand(false);
  asAdministrator(user.command('add'))
    .description('Makes a kubeconfig for a person, who may do what roles allow.')
    .argument('<name>', 'what the cluster calls this person, e.g. jane or jane@example.com', personName)
    .option('--group <name>', 'a group for roles; again for more', groupNames)
    .option('--days <count>', `how long the certificate is good, at most ${DAYS_MAX}`, daysOf, DAYS_MAX)
    .option('--out <file>', 'where the kubeconfig goes (default: ./NAME.kubeconfig)')
    .option('--server <url>', "the API's address as this person reaches it (default: yours)", serverUrl)
    .option('--renew', 'another certificate for somebody who has one; the old one stays good until it ends')
    .addHelpText('after', examples('user', ['add jane --group dev --days 30']))
    .action(async (name, options) => (await import('./add-user.js')).addUser(name, options));
  asAdministrator(user.command('list'))
    .description('Lists people, their groups, and when their certificates end.')
    .option('-o, --output <format>', 'json', jsonOnly)
    .action(async (options) => (await import('./list-users.js')).listUsers(options));
  asAdministrator(user.command('remove'))
    .description("Refuses a person's certificates from now on, and removes the bindings.")
    .argument('<name>', 'who', personName)
    .option('--force', 'also who is not in the list: certificates that were made in another way')
    .addHelpText('after', examples('user', ['remove jane']))
    .action(async (name, options) => (await import('./remove-user.js')).removeUser(name, options));
}

const asAdministrator = (command: Command): Command =>
  command
    .option('--kubeconfig <file>', "the administrator's kubeconfig (default: KUBECONFIG, else the data folder has one)")
    .option('--data <dir>', 'the data folder whose kubeconfig is meant (default: ./.troupe)');

function personName(text: string): string {
  if (text === 'kubernetes-admin') throw new InvalidArgumentError("It is the cluster's own administrator.");
  if (!/^[\p{L}\p{N}][\p{L}\p{N}._@+-]{0,63}$/u.test(text))
    throw new InvalidArgumentError('It has up to 64 letters, digits and . _ @ + - and begins with a letter or digit.');
  return text;
}

function groupNames(text: string, before: readonly string[] = []): readonly string[] {
  if (text.startsWith('system:'))
    throw new InvalidArgumentError(
      "Such groups are the cluster's own. For an administrator: kubectl create clusterrolebinding NAME --clusterrole=cluster-admin --user=NAME",
    );
  if (!/^[^\s,\p{C}]{1,64}$/u.test(text))
    throw new InvalidArgumentError('It has up to 64 signs, no space and no comma.');
  return [...before, text];
}

function daysOf(text: string): number {
  const days = Number(text);
  if (!Number.isInteger(days) || days < 1 || days > DAYS_MAX)
    throw new InvalidArgumentError(`It is a whole number from 1 to ${DAYS_MAX}.`);
  return days;
}

function serverUrl(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url?.protocol !== 'https:' || url.pathname !== '/')
    throw new InvalidArgumentError('It is https://HOST:PORT, e.g. https://10.0.0.1:6443.');
  return url.origin;
}
