/** Defines `troupe problems`. */
import type { Command } from 'commander';
import { examples } from '../../../server/process/command-line.js';
import { withCluster } from '../../flags/cluster-flags.js';
import { parseJsonFormat } from '../../flags/shared-flags.js';

export function addProblems(program: Command): void {
  withCluster(program.command('problems'))
    .description('List what is wrong now, with causes, last log lines and next steps')
    .option('-n, --namespace <name>', 'Check only this namespace (default: everything that you may read)')
    .option('-A, --all-namespaces', 'Check everything that you may read, which is the default')
    .option('--tail <lines>', 'Log lines to show for each problem, up to 100 (default: 5)')
    .option('-o, --output <format>', 'Output format: json', parseJsonFormat)
    .addHelpText(
      'after',
      `\nExits with code 1 if there is a problem.\n${examples('problems', ['', '-n shop --tail 20', '-o json'])}`,
    )
    .action(async (options) => (await import('./main.js')).showProblems(options));
}
