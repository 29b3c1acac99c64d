/** Formats a `troupe user …` command for the same cluster, for use in messages. */
import { commandLine } from '../../../server/process/command-line.js';
import type { ConnectOptions } from '../../../client/cluster-client.js';
import { clusterArguments } from '../../flags/cluster-flags.js';

export function userCommand(args: readonly string[], options: ConnectOptions): string {
  return `\`${commandLine('user', [...args, ...clusterArguments(options)])}\``;
}
