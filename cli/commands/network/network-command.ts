/** Defines `troupe network`. */
import type { Command } from 'commander';
import { examples } from '../../../server/process/command-line.js';
import { jsonOnly } from '../../flags/shared-flags.js';

export const ofKubeconfig = (command: Command): Command =>
  command
    .option('--kubeconfig <file>', 'the kubeconfig (default: KUBECONFIG, else the data folder has one)')
    .option('--data <dir>', 'the data folder whose kubeconfig is meant (default: ./.troupe)')
    .option('-o, --output <format>', 'json', jsonOnly);

/** Configures a default subcommand, so that a leftover argument is reported as an unknown command. */
export const standIn = (command: Command): Command =>
  command.allowExcessArguments().hook('preAction', (_, { args: [word], parent }) => {
    const known = parent?.commands.map((one) => one.name()).join(', ');
    if (word !== undefined) parent?.error(`error: unknown command '${word}' (${parent.name()} has ${known})`);
  });

export function addNetwork(program: Command): void {
  const network = program
    .command('network')
    .description('Shows where addresses of Services lead on a node, or why a pod reaches a Service or does not.')
    .helpCommand(false);
  standIn(ofKubeconfig(network.command('show', { isDefault: true })))
    .description('Lists what a node believes: addresses, the pods that they lead to, routes, the last change.')
    .option('--node <name>', 'which node (default: the only one)')
    .option('-n, --namespace <name>', 'only Services of this namespace')
    .addHelpText('after', examples('network', ['', '--node a -n shop']))
    .action(async (options) => (await import('./main.js')).network(options));
  ofKubeconfig(network.command('trace'))
    .description('Follows a connection from a pod to a Service, and says where it ends, why, and what to change.')
    .argument('<pod>', 'who connects')
    .argument('<service>', 'NAME, NAME.NAMESPACE, or either with :PORT')
    .option('-n, --namespace <name>', "the pod's namespace (default: the kubeconfig's)")
    .addHelpText('after', examples('network', ['trace web-0 db:5432', 'trace web-0 db.shop']))
    .action(async (pod, service, options) => (await import('./main.js')).traceNetwork(pod, service, options));
}
