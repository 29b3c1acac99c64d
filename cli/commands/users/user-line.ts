/** `troupe user …` for the same cluster, as its messages suggest it. */
import { commandLine } from '../../../server/process/command-line.js';
import type { ConnectOptions } from '../../../client/cluster-client.js';

export function userLine(words: readonly string[], { data, kubeconfig }: ConnectOptions): string {
  const place = kubeconfig ? ['--kubeconfig', kubeconfig] : data ? ['--data', data] : [];
  return `\`${commandLine('user', [...words, ...place])}\``;
}
