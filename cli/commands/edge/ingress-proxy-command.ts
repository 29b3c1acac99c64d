/** Defines `troupe ingress-proxy`. */
import type { Command } from 'commander';
import { examples } from '../../../server/process/command-line.js';
import { withKubeconfigFlags, asDefaultSubcommand } from '../../flags/inspection-flags.js';

export function addIngressProxy(program: Command): void {
  const command = program
    .command('ingress-proxy')
    .description('Inspect the ingress proxy: routes, request log and URL traces')
    .helpCommand(false);
  asDefaultSubcommand(withKubeconfigFlags(command.command('show', { isDefault: true })))
    .description('List hosts, paths, backend pods, certificates with their expiry, and a URL to open')
    .option('--node <name>', 'Node to query (default: the first that runs the proxy)')
    .addHelpText('after', examples('ingress-proxy', ['', '--node a']))
    .action(async (options) => (await import('./main.js')).showIngressProxy(options));
  withKubeconfigFlags(command.command('log').alias('logs'))
    .description('Print the most recent requests that a node served')
    .option('--node <name>', 'Node to query (default: the first that runs the proxy)')
    .option('--tail <lines>', 'Number of requests to print', '100')
    .addHelpText('after', examples('ingress-proxy', ['log', 'log --tail 1000']))
    .action(async (options) => (await import('./main.js')).showIngressLog(options));
  withKubeconfigFlags(command.command('trace'))
    .description('Show which rule matches a URL, where it is routed, and how to fix a broken route')
    .argument('<url>', 'URL to trace, e.g. http://web.example/api')
    .option('--node <name>', 'Node to query (default: the first that runs the proxy)')
    .option('-X, --request <method>', 'HTTP method, for rules that match on it', 'GET')
    .addHelpText('after', examples('ingress-proxy', ['trace http://web.example/api', 'trace https://shop.example']))
    .action(async (url, options) => (await import('./main.js')).traceIngressUrl(url, options));
}
