/** What the definitions of `troupe network` and `troupe ingress-proxy` share. */
import type { Command } from 'commander';
import { withCluster } from './cluster-flags.js';
import { parseJsonFormat } from './shared-flags.js';

export const withKubeconfigFlags = (command: Command): Command =>
  withCluster(command).option('-o, --output <format>', 'Output format: json', parseJsonFormat);

/** Configures a default subcommand, so that a leftover argument is reported as an unknown command. */
export const asDefaultSubcommand = (command: Command): Command =>
  command.allowExcessArguments().hook('preAction', (_, { args: [word], parent }) => {
    const known = parent?.commands.map((subcommand) => subcommand.name()).join(', ');
    if (word !== undefined) parent?.error(`error: unknown command '${word}' (${parent.name()} has ${known})`);
  });
