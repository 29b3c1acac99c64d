/** `troupe volume restore` and `troupe volume move`. */
import type { ClusterClient, ConnectOptions } from '../../../client/cluster-client.js';
import { findSnapshot } from '../../../schemas/backups/volume-backup.js';
import { parseTime } from '../../../schemas/meta/time.js';
import { followUpLine } from '../../../server/process/command-line.js';
import { confirm, isInteractive } from '../../../server/process/prompt.js';
import { stdout } from '../../../server/process/terminal.js';
import { withClient } from '../addon/addon-client.js';
import { runTransfer } from '../backup/follow-request.js';
import { parseClaim } from '../backup/parse-claim.js';
import { readBackups } from '../backup/read-backups.js';

interface RestoreOptions extends ConnectOptions {
  readonly at?: string;
  readonly as?: string;
  readonly node?: string;
  readonly empty?: boolean;
  readonly yes?: boolean;
}

export async function restoreVolumes(keys: readonly string[], options: RestoreOptions): Promise<void> {
  const named = [...new Set(keys)].map(parseClaim);
  const [{ namespace }, { node, empty, as: copy }] = [named[0]!, options];
  if (named.some((one) => one.namespace !== namespace))
    throw new Error('the claims are in different namespaces: restore them separately');
  if (copy !== undefined && (named.length > 1 || copy.includes('/')))
    throw new Error('--as takes the name of one new claim in the same namespace, and copies one claim');
  const claims = named.map(({ name }) => (copy === undefined ? { name, empty } : { name: copy, from: name }));
  await withClient(options, async (client) => {
    const asks = !options.yes && copy === undefined && isInteractive();
    const { at } = asks
      ? await confirmReplacement(
          client,
          namespace,
          named.map(({ name }) => name),
          options,
        )
      : options;
    const { status } = await runTransfer(client, namespace, { action: 'Restore', claims, node, at });
    stdout.line(`${status?.message}.`);
    for (const { claim, oldNode, volume } of status?.volumes ?? []) {
      const remove = `run \`${followUpLine('k', ['delete', 'pvc', claim, '-n', namespace])}\``;
      stdout.line(
        oldNode
          ? `Unless node ${oldNode} is lost, it keeps the replaced data of ${claim} for 24 hours. To undo this, scale the workload to 0, ${remove}, and undelete its most recently deleted volume other than ${volume} that \`${followUpLine('volume', ['list', '--deleted', '-n', namespace])}\` shows.`
          : `To undo this, ${remove}.`,
      );
    }
  });
}

/** Returns the time that selects the snapshots that the user saw, even if a backup ran meanwhile. */
async function confirmReplacement(
  client: ClusterClient,
  namespace: string,
  names: readonly string[],
  { at, empty }: RestoreOptions,
): Promise<{ at: string | undefined }> {
  const chosen = (await readBackups(client, namespace)).claims
    .filter(({ claim }) => names.includes(claim))
    .map((one) => ({ ...one, time: findSnapshot(one.snapshots, at ? parseTime(at) : undefined)?.time }));
  const missing = !empty && chosen.find(({ time }) => !time);
  if (missing) {
    const key = `${namespace}/${missing.claim}`;
    throw new Error(
      `claim ${key} has no backup${at ? ` from ${at} or earlier` : ''}: see \`${followUpLine('backup', ['list', key])}\``,
    );
  }
  const changes = chosen
    .filter(({ state }) => state !== 'Deleted')
    .map(({ claim, time }) => `${namespace}/${claim} with ${empty ? 'an empty volume' : `its backup from ${time}`}`);
  if (changes.length > 0 && !(await confirm(`Replace the data of ${changes.join(', ')}, and restart the pods?`, false)))
    throw new Error('cancelled: nothing was changed');
  return {
    at: empty
      ? undefined
      : chosen
          .map(({ time }) => time!)
          .sort()
          .at(-1),
  };
}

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
