/** Answers habits from Docker, Compose and kubectl that start with the name of one of Troupe's commands. */
import { commandText } from '../server/process/command-line.js';
import { definedName } from './command-names.js';

const COMPOSE_FILE_FLAG = /^(-f|-p|--file|--project-name|--env-file|--profile|--project-directory)(=|$)/;

function adviceForStack(next: string): string | undefined {
  if (COMPOSE_FILE_FLAG.test(next))
    return `put the flags after the command, as in ${commandText('stack', 'up -f compose.yaml')}`;
  if (next === 'config') return `to see what a Compose file becomes, run ${commandText('stack', 'convert')}`;
  if (next === 'build') return `images are built by ${commandText('stack', 'up')}`;
  return next === 'pull' ? `to pull newer images, run ${commandText('stack', 'up --pull always')}` : undefined;
}

/** Returns undefined unless the command would refuse `next`, its first argument. */
export function adviceForGuess(word: string, next: string): string | undefined {
  if (definedName(word) === 'stack') return adviceForStack(next);
  if (word === 'up' && (next === '-f' || next === '--file'))
    return `to run a Compose file, start a cluster, and run ${commandText('stack', 'up -f compose.yaml')}`;
  if (next.startsWith('-')) return undefined;
  if (word === 'node') return `to list, drain or remove nodes, run ${commandText('machines', '--help')}`;
  if (word === 'run')
    return `to run a container, use ${commandText('stack', 'up')} with a Compose file, or ${commandText('k', 'apply -f FILE')}`;
  return word === 'gateway' ? `to see routes and Gateways, run ${commandText('ingress-proxy')}` : undefined;
}
