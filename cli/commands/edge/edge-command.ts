/** Defines `troupe edge`. */
import type { Command } from 'commander';
import { examples } from '../../../server/process/command-line.js';
import { ofKubeconfig, standIn } from '../network/network-command.js';

export function addEdge(program: Command): void {
  const edge = program
    .command('edge')
    .description('Shows what is served from outside, or which rule takes a URL and why.')
    .helpCommand(false);
  standIn(ofKubeconfig(edge.command('show', { isDefault: true })))
    .description('Lists hosts, paths, the pods that they lead to, certificates and their ends, and a URL to open.')
    .option('--node <name>', 'which node (default: the first that serves)')
    .addHelpText('after', examples('edge', ['', '--node a']))
    .action(async (options) => (await import('./main.js')).edge(options));
  ofKubeconfig(edge.command('log'))
    .description('Prints the last requests that a node served, a line for each.')
    .option('--node <name>', 'which node (default: the first that serves)')
    .option('--tail <lines>', 'how many', '100')
    .addHelpText('after', examples('edge', ['log', 'log --tail 1000']))
    .action(async (options) => (await import('./main.js')).edgeLog(options));
  ofKubeconfig(edge.command('trace'))
    .description('Says which rule takes a URL, where it leads, and what to change where it leads nowhere.')
    .argument('<url>', 'as a browser has it: http://web.example/api')
    .option('--node <name>', 'which node (default: the first that serves)')
    .option('-X, --request <method>', 'the method, where rules ask for it', 'GET')
    .addHelpText('after', examples('edge', ['trace http://web.example/api', 'trace https://shop.example']))
    .action(async (url, options) => (await import('./main.js')).traceEdge(url, options));
}
