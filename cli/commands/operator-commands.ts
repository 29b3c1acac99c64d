/** Defines the inspection commands `troupe actors` and `troupe explain-placement`. */
import { type Command, InvalidArgumentError } from 'commander';
import { examples } from '../../server/process/command-line.js';
import { asOperator, jsonOnly } from '../flags/shared-flags.js';

export function addActors(program: Command): void {
  asOperator(program.command('actors'))
    .description('Lists hosts, the shards that they own, and what lives there; or shows one actor.')
    .argument('[show]', 'the word show, before an address', showOnly)
    .argument('[address]', "pods/default/web-0, bidder/pool-1, node-link/node-1, or a controller's name")
    .option('--shards', 'each shard, with its owner and epoch', false)
    .option('-o, --output <format>', 'json: everything that the hosts tell', jsonOnly)
    .addHelpText(
      'after',
      examples('actors', ['--bus nats://127.0.0.1:4222', 'show pods/default/web-0 --bus nats://127.0.0.1:4222']),
    )
    .action(async (show, address, options) => {
      const { actors, showActor } = await import('./actors/main.js');
      if (show && !address) throw new Error('show wants an address: troupe actors show pods/default/web-0');
      await (address ? showActor(address, options) : actors(options));
    });
}

export function addExplainPlacement(program: Command): void {
  program
    .command('explain-placement')
    .description(
      'Shows the auction of a pod: who bid, scores by part, who declined and why, and what would have to change; or which nodes a DaemonSet leaves out.',
    )
    .argument('<pod>', 'its name, or daemonset/NAME')
    .option('-n, --namespace <name>', "its namespace (default: the kubeconfig's)")
    .option('--kubeconfig <file>', 'the kubeconfig (default: KUBECONFIG, else the data folder has one)')
    .option('--data <dir>', 'the data folder whose kubeconfig is meant (default: ./.troupe)')
    .option('-o, --output <format>', 'json: everything that is known', jsonOnly)
    .addHelpText(
      'after',
      `
A pod that is bound is thought away first, so that the auction is the one that it would have now. The last auctions
(2,048, with at most 16,384 pods) are remembered by the auctioneer; after it has moved to another host, only the one of now is shown.
${examples('explain-placement', ['web-0', 'web-0 -n shop -o json', 'daemonset/logs'])}`,
    )
    .action(async (pod, options) => (await import('./explain-placement/main.js')).explainPlacement(pod, options));
}

function showOnly(text: string): string {
  if (text !== 'show') throw new InvalidArgumentError('It is: troupe actors, or troupe actors show ADDRESS.');
  return text;
}
