/** Defines `troupe settings` and `troupe restart`, for a cluster of `troupe up` and for a fleet. */
import { type Command, Option } from 'commander';
import { excludedFlags, processCommands, withSettings } from '../../../fleet/settings/setting-flags.js';
import { parseDirectory } from '../../../server/flags/shared-flags.js';
import { commandLine, examples } from '../../../server/process/command-line.js';
import { withKubeconfig } from '../../flags/cluster-flags.js';
import { allowUnsafeOption } from '../../flags/machine-flags.js';
import { parseJsonFormat, withFleetFlag } from '../../flags/shared-flags.js';
import { isKept } from '../../flags/up/flag-lifetimes.js';

const load = () => import('./main.js');

const asFlags = ([name, ...values]: readonly string[]): string[] => ['set', `--${name}`, ...values];

const withLocation = (command: Command): Command =>
  withFleetFlag(command).option(
    '--data-dir, --data <dir>',
    'Data directory of a single-node cluster; also found in parent directories (default: ./.troupe)',
    parseDirectory,
  );

const withChangeFlags = (command: Command): Command =>
  withKubeconfig(withLocation(command), 'Administrator kubeconfig (default: the one next to the fleet file)')
    .option('--machine <name>', "In a fleet, change only this machine's node settings")
    .option('--dry-run', 'Validate the change without applying it', false);

export function addSettings(program: Command): void {
  const settings = program
    .command('settings')
    .description('Show and change the settings that the cluster keeps (flags of `troupe up`, `init` and `join`)')
    .helpCommand(false);
  withLocation(settings.command('list', { isDefault: true }))
    .description('List the settings, and in a fleet the revision that each control-plane node runs')
    .option('-o, --output <format>', 'Output format: json', parseJsonFormat)
    .action(async (options) => (await load()).list(options));
  withLocation(settings.command('get'))
    .description('Print the value of a cluster-wide setting, or in a fleet the content of its file')
    .argument('<name>', 'Flag name without the leading dashes, e.g. encryption-config')
    .action(async (name, options) => (await load()).get(name, options));
  withSettings(withSingleNodeSettings(withChangeFlags(settings.command('set'))))
    .description('Change settings and restart the affected processes; pods keep running')
    .addHelpText(
      'after',
      examples('settings', [
        'set --edge-address 0.0.0.0',
        'set --authentication-config oidc.yaml',
        'set --machine m2 --node-labels disk=ssd',
      ]),
    )
    .allowExcessArguments()
    .action(async (options, { args }) => {
      if (args.length > 0)
        throw new Error(`write each setting as a flag, as in \`${commandLine('settings', asFlags(args))}\``);
      return (await load()).set(options);
    });
  withChangeFlags(settings.command('unset'))
    .description('Reset settings to their defaults')
    .argument('<names...>', 'Flag names without the leading dashes, e.g. load-balancer-pool')
    .allowUnknownOption()
    .action(async (names, options) => (await load()).unset(names, options));
}

export function addRestart(program: Command): void {
  withLocation(program.command('restart'))
    .description("Restart Troupe, or this machine's processes of a fleet, with the same settings; pods keep running")
    .addOption(allowUnsafeOption())
    .action(async (options) => (await load()).restart(options));
}

/** Adds the settings that only `troupe up` has. The action receives them in `settings`, with the others. */
function withSingleNodeSettings(command: Command): Command {
  for (const option of processCommands().up.options) {
    const flag = option.long!;
    if (!isKept(flag) || !(flag in excludedFlags)) continue;
    command.addOption(Object.assign(new Option(option.flags), option).helpGroup('Single-node settings:'));
    command.on(`option:${option.name()}`, (value?: string) => {
      const values = value === undefined ? [] : [value];
      command.setOptionValue('settings', { ...command.getOptionValue('settings'), [flag]: values });
    });
  }
  return command;
}
