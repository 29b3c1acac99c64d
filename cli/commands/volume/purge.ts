/** `troupe volume purge`. */
import { withClient } from '../../../client/with-client.js';
import { describeState } from '../../../features/backups/client/cluster/describe-deleted.js';
import { confirm, isInteractive } from '../../../server/process/prompt.js';
import { type DeletedClaimOptions, findDeleted, queryOf } from '../../cluster/deleted-volumes.js';
import { DELETED_VOLUMES_PATH } from '../../../schemas/messages/deleted-volumes.js';
import { stdout } from '../../../server/process/terminal.js';

export async function purge(key: string, options: DeletedClaimOptions & { readonly yes?: boolean }): Promise<void> {
  const summary = await withClient(options, async (client) => {
    const found = await findDeleted(client, key, options);
    const { node, volume } = found;
    const what = `volume ${volume} of ${key} (${describeState(found)})`;
    if (!options.yes && !isInteractive()) throw new Error(`this would erase ${what}: pass --yes to confirm`);
    if (!options.yes && !(await confirm(`Erase ${what} for good?`, false))) return 'Nothing was changed.';
    await client.json('DELETE', DELETED_VOLUMES_PATH, { query: queryOf(found) });
    return `Node ${node} is erasing ${what}.`;
  });
  stdout.line(summary);
}
