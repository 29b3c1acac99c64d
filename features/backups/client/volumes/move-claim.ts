/** Moves a claim's volume to another node. */
import type { ClusterClient } from '../../../../client/cluster-client.js';
import { followUpLine } from '../../../../server/process/command-line.js';
import { stdout } from '../../../../server/process/terminal.js';
import { runTransfer } from '../cluster/follow-request.js';
import { parseClaim } from '../cluster/parse-claim.js';

/** Also moves the claims that share a pod with it. */
export async function moveClaim(
  client: ClusterClient,
  key: string,
  node: string,
  leaveHostPaths?: boolean,
): Promise<void> {
  const { namespace, name } = parseClaim(key);
  const { status } = await runTransfer(client, namespace, { action: 'Move', claims: [{ name }], node, leaveHostPaths });
  const oldNode = status?.volumes?.[0]?.oldNode;
  const undo = oldNode ? ` To undo this, run \`${followUpLine('volume', ['move', key, '--to', oldNode])}\`.` : '';
  stdout.line(`${status?.message}.${undo}`);
}
