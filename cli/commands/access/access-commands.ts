/** Defines `troupe access`, which prepares the upgrade of a cluster that does not enforce access rules. */
import type { Command } from 'commander';
import { examples } from '../../../server/process/command-line.js';
import { withCluster } from '../../flags/cluster-flags.js';
import { parseJsonFormat } from '../../flags/shared-flags.js';

export function addAccess(program: Command): void {
  const access = program
    .command('access')
    .description(
      'Preview and enforce access rules (RBAC, quotas, admission) before you upgrade a cluster that ignores them',
    )
    .helpCommand(false);
  withCluster(access.command('report'))
    .description('List the requests that would have been denied, and by which rule')
    .option('-o, --output <format>', 'Output format: json', parseJsonFormat)
    .addHelpText('after', examples('access', ['report']))
    .action(async (options) => (await import('./report.js')).report(options));
  withCluster(access.command('enforce'))
    .description('Enforce the rules permanently; every user except administrators then needs a role')
    .addHelpText('after', examples('access', ['enforce']))
    .action(async (options) => (await import('./enforce.js')).enforce(options));
}
