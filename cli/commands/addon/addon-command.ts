/** Defines `troupe addon`. */
import { type Command, Option } from 'commander';
import { examples } from '../../../server/process/command-line.js';
import { withCluster } from '../../flags/cluster-flags.js';
import { parseJsonFormat } from '../../flags/shared-flags.js';
import { timeoutOption } from '../../flags/timeout-flag.js';

export function addAddon(program: Command): void {
  const addon = program
    .command('addon')
    .alias('addons')
    .helpCommand(false)
    .description('Install add-ons from a catalogue of pinned Helm charts')
    .addHelpText('after', examples('addon', ['list', 'enable keda', 'status', 'disable keda']));
  withCluster(addon.command('list'))
    .alias('ls')
    .description('List the catalogue')
    .option('-o, --output <format>', 'Output format: json', parseJsonFormat)
    .addHelpText('after', examples('addon list', ['']))
    .action(async (options) => (await import('./show.js')).listAddons(options));
  withCluster(addon.command('enable'))
    .description('Install an add-on, or change it. Settings that you omit keep their values')
    .argument('<name>', 'An add-on of the catalogue')
    .option(
      '-f, --values <file>',
      'Chart values, which replace those given before; repeatable; "" removes them',
      (file: string, files: readonly string[] | undefined) => [...(files ?? []), file],
    )
    .option('--upgrade', "Move an enabled add-on to the catalogue's version")
    .option('--repo <url>', 'Download the chart from this mirror')
    .addOption(new Option('--archive <file>', 'Use this chart archive instead of downloading it').conflicts('repo'))
    .option(
      '--acme-email <address>',
      "cert-manager: create the ClusterIssuer acme, and accept the CA's terms of service",
    )
    .option('--acme-server <url>', "cert-manager: the CA's ACME directory (default: Let's Encrypt)")
    .option('--acme-ca <file>', 'cert-manager: the PEM certificates that verify a private ACME server')
    .option('--acme-wait <duration>', 'cert-manager: wait this long instead of requesting a site before the CA, or off')
    .option('--no-wait', 'Do not wait until the add-on is ready')
    .addOption(timeoutOption())
    .addHelpText(
      'after',
      examples('addon enable', [
        'keda',
        'keda --values values.yaml',
        'keda --upgrade',
        'cert-manager --acme-email ops@example.com',
      ]),
    )
    .action(async (name, options) => (await import('./enable.js')).enableAddon(name, options));
  withCluster(addon.command('disable'))
    .description('Uninstall an add-on. Its namespace, its CRDs and all volumes are kept')
    .argument('<name>', 'An add-on of the catalogue')
    .option('--force', 'Uninstall it even if objects depend on it')
    .addOption(timeoutOption())
    .addHelpText('after', examples('addon disable', ['keda']))
    .action(async (name, options) => (await import('./disable.js')).disableAddon(name, options));
  withCluster(addon.command('status'))
    .description('Show the enabled add-ons; exits with 1 unless they are ready')
    .argument('[name]', 'Show only this add-on')
    .option('-o, --output <format>', 'Output format: json', parseJsonFormat)
    .addHelpText('after', examples('addon status', ['', 'keda -o json']))
    .action(async (name, options) => (await import('./show.js')).showAddonStatus(name, options));
}
