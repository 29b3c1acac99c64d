/** Formats a `troupe user …` command for the same cluster, for use in messages. */
import { commandLine } from '../../../server/process/command-line.js';
import type { ConnectOptions } from '../../../client/cluster-client.js';

export function userCommand(args: readonly string[], { data, kubeconfig }: ConnectOptions): string {
  const connectionFlags = kubeconfig ? ['--kubeconfig', kubeconfig] : data ? ['--data', data] : [];
  return `\`${commandLine('user', [...args, ...connectionFlags])}\``;
}
