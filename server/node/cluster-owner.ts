/** Keeps a command with sudo from leaving root's files in a user's cluster, which that user could then not start. */
import { statSync } from 'node:fs';
import path from 'node:path';
import { displayPath } from '../process/command-line.js';

/** Throws a one-line Error if another user has last started the cluster. `action` is an imperative, such as "start it". */
export function assertClusterOwner(data: string, action: string): void {
  const owner = statSync(path.join(data, 'cluster-id'), { throwIfNoEntry: false })?.uid;
  const own = process.geteuid?.();
  if (owner === undefined || own === undefined || owner === own) return;
  throw new Error(
    `the cluster in ${displayPath(data)} belongs to user ${owner}: ${action} as that user, or see docs/install/single-node.md#change-the-clusters-user`,
  );
}
