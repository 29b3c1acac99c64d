/** `troupe volume move`. */
import type { ClusterClient, ConnectOptions } from '../../../client/cluster-client.js';
import { followUpLine } from '../../../server/process/command-line.js';
import { stdout } from '../../../server/process/terminal.js';
import { withClient } from '../addon/addon-client.js';
import { runTransfer } from '../../../features/backups/client/cluster/follow-request.js';
import { parseClaim } from '../../../features/backups/client/cluster/parse-claim.js';

export async function moveVolume(
  key: string,
  options: ConnectOptions & { readonly to: string; readonly leaveHostPaths?: boolean },
): Promise<void> {
  parseClaim(key);
  await withClient(options, (client) => moveClaim(client, key, options.to, options.leaveHostPaths));
}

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
