/** Defines `troupe keeper`, which runs the failover manager. */
import type { Command } from 'commander';
import { examples } from '../../../server/process/command-line.js';
import { FLEET_FILE } from '../../../schemas/fleet/machines.js';
import { folderName } from '../../flags/shared-flags.js';

export function addKeeper(program: Command): void {
  program
    .command('keeper')
    .description("Sees to it that one of three machines has the store's master, and clients find it, whichever dies.")
    .option('--fleet <file>', 'what this machine knows of the others', FLEET_FILE)
    .option('--data <dir>', 'where its log goes', folderName, './.troupe/keeper')
    .addHelpText('after', examples('keeper', [`--fleet ${FLEET_FILE}`]))
    .action(async (options) => (await import('../../../fleet/failover/run-keeper.js')).keeper(options));
}
