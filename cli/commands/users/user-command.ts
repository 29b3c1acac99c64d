/** Formats a `troupe user …` command for the same cluster, for use in messages. */
import { commandLine } from '../../../server/process/command-line.js';
import type { ConnectOptions } from '../../../client/cluster-client.js';

export function userCommand(words: readonly string[], { data, kubeconfig }: ConnectOptions): string {
  const place = kubeconfig ? ['--kubeconfig', kubeconfig] : data ? ['--data', data] : [];
  return `\`${commandLine('user', [...words, ...place])}\``;
}
