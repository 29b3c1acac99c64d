/** Defines `troupe failover-manager`, which runs the failover manager. */
import type { Command } from 'commander';
import { examples } from '../../../server/process/command-line.js';
import { FLEET_FILE } from '../../../schemas/fleet/machines.js';
import { parseDirectory } from '../../../server/flags/shared-flags.js';
import { guardDefaultDirectory } from '../../cluster/guard-default-directory.js';

export function addFailoverManager(program: Command): void {
  guardDefaultDirectory(program.command('failover-manager'))
    .description('Run automatic Redis failover on three control-plane nodes')
    .option('--fleet <file>', "Path to this machine's fleet file, which describes its cluster", FLEET_FILE)
    .option('--data-dir, --data <dir>', 'Directory for the log', parseDirectory, './.troupe/keeper')
    .addHelpText('after', examples('failover-manager', [`--fleet ${FLEET_FILE}`]))
    .action(async (options) =>
      (await import('../../../fleet/failover/run-failover-manager.js')).runFailoverManager(options),
    );
}
