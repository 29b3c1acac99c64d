/** Defines the commands that create and operate a multi-node cluster (a fleet), and `troupe certs`. */
import { isIPv4 } from 'node:net';
import path from 'node:path';
import { Argument, type Command, InvalidArgumentError, Option } from 'commander';
import { FLEET_FILE } from '../../../schemas/fleet/machines.js';
import { examples } from '../../../server/process/command-line.js';
import { addEncryptionFlag } from '../../flags/encryption-flag.js';
import { isNodeSetting, processCommands, withSettings } from '../../../fleet/settings/setting-flags.js';
import { folderName, jsonOnly, upTo, withCertificateYears } from '../../flags/shared-flags.js';

const dataFolder = '/var/lib/troupe-machine';
const hoursMax = 24 * 7;
const usesMax = 1_000;

export function addFleet(program: Command): void {
  const api = processCommands().up.options.find(({ long }) => long === '--api')!;
  const init = withCertificateYears(withSharedAddresses(beginning(program.command('init'))))
    .description('Makes this machine the first one of a cluster, and prints the line by which others join.')
    .option('--cluster <name>', "the cluster's name", 'troupe')
    .option('--from <dir>', 'the data folder of a stopped cluster of `troupe up`, which moves in whole', wholeName)
    .option(api.flags, 'the port of the API on all control-plane nodes (default: 0.0.0.0:6443)', api.parseArg!)
    .option('--kubeconfig-merge', 'adds the cluster to your own kubeconfig (~/.kube/config, or the one of KUBECONFIG)');
  withSettings(init)
    .addHelpText('after', examples('init', ['--dry-run', '--name m1 --address 10.0.0.1', '--from ./.troupe']))
    .action(async (options) =>
      options.from === undefined
        ? (await import('../../../fleet/install/init.js')).init(options)
        : (await import('../../../fleet/move-in/move-in.js')).moveIn(options.from, options),
    );
  withSettings(beginning(program.command('join')), ({ flag }) => isNodeSetting(flag))
    .description('Makes this machine one of a cluster; it dials out, and nothing dials in.')
    .argument('<token>', 'what `troupe init` or `troupe machines token` has printed')
    .action(async (token, options) => (await import('../../../fleet/install/join.js')).join(token, options));
  onMachine(program.command('run'))
    .description('Runs what `troupe init` or `troupe join` has put on this machine: its unit does so, or a container.')
    .addOption(runtimeOption('what runs containers (default: as at the last start)'))
    .action(async (options) => (await import('../../../fleet/supervisor/run.js')).run(options));
  onMachine(program.command('reset'))
    .description('Removes from this machine what `troupe init` or `troupe join` has made, and nothing else.')
    .option('--yes', 'without asking', false)
    .action(async (options) => (await import('../../../fleet/install/reset.js')).reset(options));
  withSharedAddresses(onMachine(program.command('change-address')), ' (default: as before)')
    .description(
      'Moves this control-plane node to a new IP address, or tells this machine that another node has moved.',
    )
    .argument('[address]', "the new address (default: this machine's first address)", ipAddress)
    .option('--node <name>', 'the control-plane node that has moved (default: this machine)')
    .addHelpText('after', examples('change-address', ['', '10.0.0.11', '10.0.0.11 --node m1']))
    .action(async (address, options) =>
      (await import('../../../fleet/address/change-address.js')).changeAddress(address, options),
    );
  addMachines(program);
  addSettings(program);
  addBackup(program);
  addUpgrade(program);
  const store = program
    .command('store')
    .description("The cluster's store, when most of its machines are lost.")
    .helpCommand(false);
  onMachine(store.command('recover'))
    .description(
      'Lets this control machine go on alone, once the others are lost for good; says first what may be missing.',
    )
    .option('--yes', 'without asking', false)
    .option('--address <address>', "this machine's new IP address, if that has changed", ipAddress)
    .action(async (options) => (await import('../../../fleet/store/recover-store.js')).recoverStore(options));
}

function addSettings(program: Command): void {
  const settings = program
    .command('settings')
    .description("Shows and changes a fleet's settings: the flags that `troupe init` and `troupe join` take.")
    .helpCommand(false);
  const changing = (command: Command) =>
    asAdministrator(command)
      .option('--machine <name>', "changes only this machine's node settings")
      .option('--dry-run', 'checks the change, and touches nothing', false);
  onMachine(settings.command('list', { isDefault: true }))
    .description('Lists the settings, and the revision that each control-plane node runs.')
    .option('-o, --output <format>', 'json', jsonOnly)
    .action(async (options) => (await import('./show-settings.js')).listSettings(options));
  onMachine(settings.command('get'))
    .description('Prints the value of a cluster-wide setting, or the content of its file.')
    .argument('<name>', 'a flag without its dashes, such as encryption-config')
    .action(async (name, options) => (await import('./show-settings.js')).getSetting(name, options));
  withSettings(changing(settings.command('set')))
    .description('Changes settings, and restarts the processes that use them, one control-plane node at a time.')
    .addHelpText(
      'after',
      examples('settings', ['set --authentication-config oidc.yaml', 'set --machine m2 --node-labels disk=ssd']),
    )
    .action(async (options) => (await import('../../../fleet/settings/change-settings.js')).setSettings(options));
  changing(settings.command('unset'))
    .description('Returns settings to their defaults.')
    .argument('<names...>', 'flags without their dashes, such as load-balancer-pool')
    .allowUnknownOption()
    .action(async (names, options) =>
      (await import('../../../fleet/settings/change-settings.js')).unsetSettings(names, options),
    );
}

function addUpgrade(program: Command): void {
  const steps =
    'back: to the version before; status: the versions of all hosts and gateways; finish: once all have the new one, the cluster takes its format, and the way back ends';
  atStore(program.command('upgrade'))
    .description("Lets this machine's programs go over to the version that is installed, while pods run on.")
    .addArgument(new Argument('[step]', steps).choices(['back', 'status', 'finish']))
    .addHelpText('after', examples('upgrade', ['', 'back', 'status', 'finish']))
    .action(async (step, options) => {
      if (step === 'status') return (await import('../../../fleet/upgrade/finish-upgrade.js')).upgradeStatus(options);
      if (step === 'finish') return (await import('../../../fleet/upgrade/finish-upgrade.js')).finishUpgrade(options);
      return (await import('../../../fleet/upgrade/upgrade.js')).upgrade(step === 'back', options);
    });
}

const atStore = (command: Command): Command =>
  onMachine(command)
    .option('--store <url>', 'the Redis of a cluster that was set up by hand: redis://troupe.admin@HOST:6379')
    .option('--store-password-file <file>', "the password of Redis' user; or set TROUPE_STORE_PASSWORD")
    .option('--store-ca-file <file>', 'the CA of a Redis with TLS (rediss://…)')
    .option('--cluster <name>', 'which cluster on that Redis (default: troupe)');

function addBackup(program: Command): void {
  onMachine(program.command('backup'))
    .description(
      'Puts all that the cluster of `troupe init` is into one file, while it runs. Type it on a control machine.',
    )
    .argument('<file>', 'it holds all secrets, and is readable for you alone')
    .addHelpText('after', examples('backup', ['/var/backups/troupe']))
    .action(async (file, options) => (await import('../../../fleet/backup/backup.js')).backup(file, options));
  withSharedAddresses(beginning(program.command('restore')), ' (default: as before)')
    .description('Makes this machine the first one of the cluster that a backup has.')
    .argument('<file>', 'what `troupe backup` has made')
    .addHelpText('after', examples('restore', ['/var/backups/troupe --dry-run', '/var/backups/troupe']))
    .action(async (file, options) => (await import('../../../fleet/backup/restore.js')).restore(file, options));
}

const withSharedAddresses = (command: Command, more = ''): Command =>
  command
    .option(
      '--store-address <address>',
      `a free one of this network, where three control machines keep the store${more}`,
      ipAddress,
    )
    .option('--api-address <address>', `another one, where they serve the API${more}`, ipAddress);

function addMachines(program: Command): void {
  const machines = program
    .command('machines')
    .alias('machine')
    .description("Lists the cluster's machines; makes tokens for others, and forgets those that are gone.")
    .helpCommand(false);
  asAdministrator(machines.command('list', { isDefault: true }))
    .description('Lists them.')
    .option('-o, --output <format>', 'json', jsonOnly)
    .action(async (options) => (await import('./machines.js')).listMachines(options));
  asAdministrator(machines.command('token'))
    .description('Prints a line by which machines join.')
    .option(
      '--control',
      'for a control machine, which runs a host, a gateway, NATS and a copy of the store, too',
      false,
    )
    .option('--hours <count>', 'how long it can be used', upTo(hoursMax), 1)
    .option('--uses <count>', 'by how many machines', upTo(usesMax), 1)
    .action(async (options) => (await import('./machines.js')).makeToken(options));
  asAdministrator(machines.command('remove'))
    .description('Takes a machine out of the cluster: its processes can connect no more, and its pods are replaced.')
    .argument('<name>', 'which')
    .addHelpText('after', examples('machines', ['remove m4']))
    .action(async (name, options) => (await import('./machines.js')).removeMachine(name, options));
  asAdministrator(machines.command('replace'))
    .description('Prints a line by which another machine takes the place of one, which the cluster forgets then.')
    .argument('<name>', 'whose place')
    .addHelpText('after', examples('machines', ['replace m2']))
    .action(async (name, options) => (await import('./machines.js')).replaceMachine(name, options));
  asAdministrator(machines.command('drain'))
    .description('Moves pods away from a machine, and what it leads as a control machine: it may be switched off then.')
    .argument('<name>', 'which')
    .option('--force', 'also pods that no controller replaces', false)
    .addHelpText('after', examples('machines', ['drain m2']))
    .action(async (name, options) =>
      (await import('../../../fleet/maintenance/drain-machine.js')).drainMachine(name, options),
    );
  asAdministrator(machines.command('uncordon'))
    .description('Lets pods run again on a machine that was drained.')
    .argument('<name>', 'which')
    .action(async (name, options) =>
      (await import('../../../fleet/maintenance/drain-machine.js')).uncordonMachine(name, options),
    );
}

const onMachine = (command: Command): Command =>
  command.option('--fleet <file>', 'what this machine knows of its cluster', wholeName, FLEET_FILE);

const asAdministrator = (command: Command): Command =>
  onMachine(command).option(
    '--kubeconfig <file>',
    "the administrator's kubeconfig (default: the one beside that file)",
  );

const runtimeOption = (help = 'what runs containers'): Option =>
  new Option('--runtime <name>', help).choices(['docker', 'simulated']);

const beginning = (command: Command): Command =>
  onMachine(command)
    .option('--name <name>', "this machine's name in the cluster (default: its host name)")
    .option('--address <address>', 'where the other machines reach it (default: its first address)', ipAddress)
    .option(
      '--data <dir>',
      'the data directory; it may exist if it is empty, such as a mount point',
      wholeName,
      dataFolder,
    )
    .addOption(runtimeOption().default('docker'))
    .option('--dry-run', 'shows what would be made, and touches nothing', false);

/** The path is made absolute, because `troupe reset` may later be run from another directory. */
const wholeName = (text: string): string => path.resolve(folderName(text));

function ipAddress(text: string): string {
  if (!isIPv4(text)) throw new InvalidArgumentError('It is an IPv4 address.');
  return text;
}

export function addCerts(program: Command): void {
  const certs = program
    .command('certs')
    .helpCommand(false)
    .description('Shows when certificates end, as servers show them now, and what renews them; fails below 30 days.')
    .option('--kubeconfig <file>', 'the kubeconfig (default: KUBECONFIG, else the data folder has one)')
    .option('--data <dir>', 'the data folder whose kubeconfig is meant (default: ./.troupe)')
    .addOption(new Option('--fleet <file>').default(FLEET_FILE).hideHelp())
    .option('-o, --output <format>', 'json', jsonOnly)
    .addHelpText('after', examples('certs', ['', '-o json']))
    .action(async (options) => (await import('./certs.js')).certs(options));
  const steps = 'begin: a second one is trusted; switch: servers show it; finish: the old one counts no more';
  addEncryptionFlag(atStore(certs.command('rotate-ca')), '; that of the hosts')
    .description("Gives the API's authority another key, in three steps; without one, says which is next.")
    .addArgument(new Argument('[step]', steps).choices(['begin', 'switch', 'finish']))
    .addHelpText('after', examples('certs', ['rotate-ca', 'rotate-ca begin']))
    .action(async (step, _, command) =>
      (await import('../../../fleet/certificates/rotate-ca.js')).rotateCa(step, command.optsWithGlobals()),
    );
}
