/** `troupe backup suspend` and `disable`. */
import { findObject } from '../../../client/find-object.js';
import { patchPolicy } from '../../../features/backups/client/cluster/policy-writes.js';
import { POLICY_PATH, requirePolicy, withOwnClient } from '../../../features/backups/cluster/stored-policy.js';
import { BACKUP_NAMESPACE, BACKUP_SECRET, type BackupPolicy } from '../../../schemas/backups/backup-policy.js';
import { formatKeep } from '../../../schemas/backups/held-retention.js';
import { stdout } from '../../../server/process/terminal.js';
import { type OwnClusterOptions, requireOwnCluster } from '../../cluster/own-cluster.js';

export const suspend = (options: OwnClusterOptions): Promise<void> =>
  withOwnClient(requireOwnCluster(options), async (client) => {
    await requirePolicy(client);
    await patchPolicy(client, { suspend: true });
    stdout.line('Backups are suspended. Restores still work.');
  });

/** Keeps the Secret, which may be the last copy of the key. */
export const disable = (options: OwnClusterOptions): Promise<void> =>
  withOwnClient(requireOwnCluster(options), async (client) => {
    const policy = await findObject<BackupPolicy>(client, POLICY_PATH);
    if (!policy) return void stdout.line('Backups are not enabled.');
    await client.json('DELETE', POLICY_PATH);
    stdout.line(
      `Backups are disabled. The target keeps all snapshots, and the Secret ${BACKUP_NAMESPACE}/${BACKUP_SECRET} keeps the key and the credentials.`,
    );
    stdout.line(`To enable them again with the same retention, pass --keep ${formatKeep(policy.spec.keep)}.`);
  });
