/** Defines `troupe sites`. */
import type { Command } from 'commander';
import { examples } from '../../../server/process/command-line.js';
import { withCluster } from '../../flags/cluster-flags.js';
import { parseJsonFormat } from '../../flags/shared-flags.js';

export function addSites(program: Command): void {
  withCluster(program.command('sites'))
    .description('List sites with their nodes, last contact, traffic, versions and pending changes')
    .argument('[site]', 'Show each node of this site, and why the site would not survive its loss')
    .option('-o, --output <format>', 'Output format: json', parseJsonFormat)
    .addHelpText(
      'after',
      `\nTraffic is what the agents' NATS connections have carried since the agents started. It excludes\nTLS and IP overhead, image pulls and the pods' own traffic.\n${examples('sites', ['', 'shop-1', '-o json'])}`,
    )
    .action(async (site, options) => (await import('./main.js')).showSites(site, options));
}
