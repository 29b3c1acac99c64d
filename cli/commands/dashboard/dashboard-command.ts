/** Defines `troupe dashboard`. */
import type { Command } from 'commander';
import { parsePort } from '../../../server/flags/dashboard-flags.js';
import { examples } from '../../../server/process/command-line.js';
import { withCluster } from '../../flags/cluster-flags.js';

export function addDashboard(program: Command): void {
  withCluster(program.command('dashboard'))
    .description("Open the web dashboard, logged in as the kubeconfig's user")
    .option('--print', 'Print the login link instead of opening a browser', false)
    .option('--port <port>', 'Serve the dashboard on this port of 127.0.0.1; 0 picks a free port', parsePort)
    .addHelpText(
      'after',
      `\nA link works once, for 10 minutes. For the administrator of a cluster that runs on this machine,\nthe link opens that cluster's dashboard, and the command exits. Otherwise the command serves\nthe dashboard on 127.0.0.1 until you press Ctrl-C.\n${examples('dashboard', ['', '--print', '--kubeconfig jane.kubeconfig'])}`,
    )
    .action(async (options) => (await import('./main.js')).openDashboard(options));
}
