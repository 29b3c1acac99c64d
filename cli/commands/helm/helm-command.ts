/** Defines `troupe helm` for the help and for completion. main.ts parses the arguments, most of which are Helm's. */
import type { Command } from 'commander';
import { commandLine, examples } from '../../../server/process/command-line.js';

export function addHelm(program: Command): void {
  program
    .command('helm')
    .description('Run Helm against the cluster; offers to download Helm if it is missing')
    .argument('[args...]', `Helm's arguments; \`${commandLine('helm', ['help'])}\` lists its commands`)
    .option('--data-dir, --data <dir>', 'Data directory whose kubeconfig to use (default: $KUBECONFIG, else ./.troupe)')
    .option(
      '--helm <path>',
      'Helm 4 executable to run (default: a downloaded or packaged copy, or the one on the PATH)',
    )
    .option('--yes', 'Download Helm without asking if it is missing')
    .option('--fetch', 'Download Helm now, even if it is installed')
    .addHelpText(
      'after',
      examples('helm', ['install shop ./chart --wait', 'list --all-namespaces', '--data /srv/test list', '--fetch']),
    );
}
