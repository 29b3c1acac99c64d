/** `troupe backup list`. */
import { withClient } from '../../../client/with-client.js';
import { listClaims } from './list.js';
import { type ListOptions, listSnapshots } from '../../../features/backups/client/target/list-snapshots.js';
import { listTarget } from './list-target.js';
import type { TargetOptions } from '../../../features/backups/client/target/open-target.js';
import { parseClaim } from '../../../features/backups/client/cluster/parse-claim.js';

type Options = ListOptions & TargetOptions & { readonly all?: boolean };

export async function listBackups(claim: string | undefined, options: Options): Promise<void> {
  const { namespace, target, envFile, caFile, sshKey, sshKnownHosts } = options;
  if (claim !== undefined && namespace !== undefined && parseClaim(claim).namespace !== namespace)
    throw new Error(`${claim} is not in that namespace: omit --namespace`);
  if (options.all || options.recoveryFile !== undefined) return listTarget(claim, options);
  if ((target ?? envFile ?? caFile ?? sshKey ?? sshKnownHosts) !== undefined)
    throw new Error('--target and the flags for its credentials need --all or --recovery-file');
  await withClient(options, (client) =>
    claim === undefined ? listClaims(client, options) : listSnapshots(client, claim, options),
  );
}
