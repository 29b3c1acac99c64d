/** Defines `troupe network`. */
import type { Command } from 'commander';
import { examples } from '../../../server/process/command-line.js';
import { withKubeconfigFlags, asDefaultSubcommand } from '../../flags/inspection-flags.js';

export function addNetwork(program: Command): void {
  const network = program
    .command('network')
    .description('Inspect Service routing on a node, or trace a connection from a pod')
    .helpCommand(false);
  asDefaultSubcommand(withKubeconfigFlags(network.command('show', { isDefault: true })))
    .description("List a node's Service addresses, endpoints and routes, and when they last changed")
    .option('--node <name>', 'Node to query; required if there are several (default: the only node)')
    .option('-n, --namespace <name>', 'Show only Services in this namespace')
    .addHelpText('after', examples('network', ['', '--node a -n shop']))
    .action(async (options) => (await import('./main.js')).showNetwork(options));
  withKubeconfigFlags(network.command('trace'))
    .description('Trace a connection from a pod to a Service; show where and why it fails, and the fix')
    .argument('<pod>', 'Source pod')
    .argument('<service>', 'Target Service: NAME or NAME.NAMESPACE, optionally with :PORT')
    .option('-n, --namespace <name>', 'Namespace of the pod (default: from the kubeconfig)')
    .addHelpText('after', examples('network', ['trace web-0 db:5432', 'trace web-0 db.shop']))
    .action(async (pod, service, options) => (await import('./main.js')).traceNetwork(pod, service, options));
}
