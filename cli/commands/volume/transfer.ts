/** `troupe volume move`. */
import type { ConnectOptions } from '../../../client/cluster-client.js';
import { withClient } from '../../../client/with-client.js';
import { moveClaim } from '../../../features/backups/client/volumes/move-claim.js';
import { parseClaim } from '../../../features/backups/client/cluster/parse-claim.js';

export async function moveVolume(
  key: string,
  options: ConnectOptions & { readonly to: string; readonly leaveHostPaths?: boolean },
): Promise<void> {
  parseClaim(key);
  await withClient(options, (client) => moveClaim(client, key, options.to, options.leaveHostPaths));
}
