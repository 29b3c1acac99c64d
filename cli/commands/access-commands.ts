/** Defines `troupe access`, which reports and enforces access rules in a cluster created by an older version. */
import type { Command } from 'commander';
import { examples } from '../command-line.js';
import { jsonOnly } from './shared-flags.js';

const ofKubeconfig = (command: Command): Command =>
  command
    .option('--kubeconfig <file>', 'the kubeconfig (default: KUBECONFIG, else the data folder has one)')
    .option('--data <dir>', 'the data folder whose kubeconfig is meant (default: ./.troupe)');

export function addAccess(program: Command): void {
  const access = program
    .command('access')
    .description(
      'Access rules in a cluster that an older version founded, where they only report: roles, quotas, limits, pod security, webhooks, policies.',
    )
    .helpCommand(false);
  ofKubeconfig(access.command('report'))
    .description('Lists who would have been refused what, and by what, since the start.')
    .option('-o, --output <format>', 'json: all rows', jsonOnly)
    .addHelpText('after', examples('access', ['report']))
    .action(async (options) => (await import('../access/report.js')).report(options));
  ofKubeconfig(access.command('enforce'))
    .description('Switches the rules on for good. Administrators go on as before; everybody else needs a role.')
    .addHelpText('after', examples('access', ['enforce']))
    .action(async (options) => (await import('../access/enforce.js')).enforce(options));
}
