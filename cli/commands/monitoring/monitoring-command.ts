/** Defines `troupe monitoring`. */
import type { Command } from 'commander';
import { examples } from '../../../server/process/command-line.js';
import { addToList } from '../../../server/flags/list-flag.js';
import { withCluster } from '../../flags/cluster-flags.js';
import { parseJsonFormat } from '../../flags/shared-flags.js';

export function addMonitoring(program: Command): void {
  const monitoring = program
    .command('monitoring')
    .description('Run Prometheus, Alertmanager and node exporters, and show their alerts')
    .addHelpText('after', examples('monitoring', ['enable', 'status', 'export ./monitoring']));
  withCluster(monitoring.command('enable'))
    .description('Start monitoring, or change its settings. Settings that you omit keep their values')
    .option('--host <name>', "The host that runs the servers and stores their data (default: this machine's)")
    .option('--scrape-interval <duration>', 'How often to scrape and to evaluate rules (default: 30s)')
    .option('--retention <duration>', 'How long to keep samples (default: 15d)')
    .option('--retention-size <size>', 'The disk space for samples (default: 2GB)')
    .option('--exclude-jobs <list>', 'Comma-separated jobs not to scrape, e.g. node-exporter', addToList)
    .option('--include-sites', 'Also scrape the nodes of sites, which uses their uplinks')
    .option('--no-include-sites', 'Stop scraping the nodes of sites')
    .option('--remote-write-url <url>', 'Forward all samples to this remote-write endpoint; "" stops that')
    .option('--rules <file>', 'A Prometheus rule file to load in addition to the built-in rules; "" removes it')
    .option('--alertmanager-config <file>', 'An Alertmanager configuration with your receivers; "" removes it')
    .option('-y, --yes', 'Install missing Debian packages without asking')
    .addHelpText('after', examples('monitoring enable', ['--yes', '--alertmanager-config alertmanager.yaml']))
    .action(async (options) => (await import('./enable.js')).enableMonitoring(options));
  withCluster(monitoring.command('disable'))
    .description('Stop monitoring and delete its settings. The samples stay on disk')
    .addHelpText('after', examples('monitoring disable', ['']))
    .action(async (options) => (await import('./enable.js')).disableMonitoring(options));
  withCluster(monitoring.command('status'))
    .description('Show the servers, the targets that are down and the active alerts')
    .option('-o, --output <format>', 'Output format: json', parseJsonFormat)
    .addHelpText('after', examples('monitoring status', ['', '-o json']))
    .action(async (options) => (await import('./status.js')).showMonitoring(options));
  monitoring
    .command('export')
    .description('Write the alert rules and Grafana dashboards to a directory')
    .argument('<dir>', 'The directory, which is created if necessary')
    .addHelpText('after', examples('monitoring export', ['./monitoring']))
    .action(async (directory) => (await import('./export.js')).exportMonitoring(directory));
}
