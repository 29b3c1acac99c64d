/** Defines the inspection commands `troupe actors` and `troupe explain-placement`. */
import { type Command, InvalidArgumentError } from 'commander';
import { examples } from '../../server/process/command-line.js';
import { withCluster } from '../flags/cluster-flags.js';
import { withOperatorFlags, parseJsonFormat } from '../flags/shared-flags.js';

export function addActors(program: Command): void {
  withOperatorFlags(program.command('actors'))
    .description('List hosts with their shards and actors, or show one actor')
    .argument('[show]', 'The keyword "show", followed by an address', parseShowKeyword)
    .argument(
      '[address]',
      'Actor address, e.g. pods/default/web-0, bidder/pool-1, node-link/node-1, or a controller name',
    )
    .option('--shards', 'List each shard with its owner and epoch', false)
    .option('-o, --output <format>', 'Output format: json', parseJsonFormat)
    .addHelpText('after', examples('actors', ['', 'show pods/default/web-0', '--shards --bus nats://127.0.0.1:4222']))
    .action(async (show, address, options) => {
      const { actors, showActor } = await import('./actors/main.js');
      if (show && !address)
        throw new Error('show requires an actor address, for example: troupe actors show pods/default/web-0');
      await (address ? showActor(address, options) : actors(options));
    });
}

export function addExplainPlacement(program: Command): void {
  withCluster(program.command('explain-placement'))
    .description("Explain a pod's node, the nodes that a DaemonSet skips, or a federated workload's clusters")
    .argument('<pod>', 'Pod name, daemonset/NAME, or a workload of a federated namespace, such as deployment/NAME')
    .option('--cluster <name>', 'Print KIND/NAME as this member of a federation receives it, with its overrides')
    .option('-n, --namespace <name>', 'Namespace (default: from the kubeconfig)')
    .option('-o, --output <format>', 'Output format: json', parseJsonFormat)
    .addHelpText(
      'after',
      `\nShows the scheduling auction: the bids with their scores, which nodes declined and why, and what\nwould have to change. A bound pod is evaluated as if it were not scheduled yet. Its original auction\nis shown too if it is among the last 2,048 (with at most 16,384 pods in total) and the auctioneer\nhas not moved to another host since.\n${examples('explain-placement', ['web-0', 'web-0 -n shop -o json', 'daemonset/logs', 'deployment/web -n shop', 'configmap/settings -n shop --cluster eu-1'])}`,
    )
    .action(async (pod, options) => (await import('./explain-placement/main.js')).explainPlacement(pod, options));
}

function parseShowKeyword(text: string): string {
  if (text !== 'show') throw new InvalidArgumentError('Use "troupe actors" or "troupe actors show ADDRESS".');
  return text;
}
