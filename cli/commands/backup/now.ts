/** `troupe backup now`. */
import type { ConnectOptions } from '../../../client/cluster-client.js';
import { withClient } from '../../../client/with-client.js';
import type { Backup } from '../../../schemas/backups/backup.js';
import { BACKUP_NAMESPACE } from '../../../schemas/backups/backup-policy.js';
import { followUpLine } from '../../../server/process/command-line.js';
import { stdout } from '../../../server/process/terminal.js';
import { describeGaps } from '../../../features/backups/client/cluster/describe-gaps.js';
import { createRequest, followRequest } from '../../../features/backups/client/cluster/follow-request.js';
import { ignoreCodes } from '../../../features/backups/client/cluster/list-items.js';
import { readBackups } from '../../../features/backups/client/cluster/read-backups.js';
import { readInventory } from '../../../features/backups/client/cluster/read-inventory.js';

export const backUpNow = (options: ConnectOptions & { readonly namespace?: string }): Promise<void> =>
  withClient(options, async (client) => {
    const { namespace } = options;
    const run = await (namespace === undefined
      ? createRequest<Backup>(client, BACKUP_NAMESPACE, { allNamespaces: true }).catch(ignoreCodes(403))
      : createRequest<Backup>(client, namespace, {}));
    if (!run) throw new Error('only an administrator may back up all namespaces: name yours with --namespace');
    const { status } = await followRequest(client, run, 'the backup');
    const list = followUpLine('backup', ['list', ...(namespace ? ['-n', namespace] : [])]);
    const backups = await readBackups(client, namespace).catch(ignoreCodes(403));
    for (const line of backups ? describeGaps(await readInventory(client, backups, namespace)) : []) stdout.line(line);
    stdout.line(`The backup is complete. ${status?.message}. See \`${list}\`.`);
  });
