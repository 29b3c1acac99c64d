/** Reads the nodes' trash. */
import type { ClusterClient, ConnectOptions } from '../../client/cluster-client.js';
import { describeState } from '../../features/backups/client/cluster/describe-deleted.js';
import {
  DELETED_VOLUMES_PATH,
  type DeletedVolume,
  type DeletedVolumeList,
} from '../../schemas/messages/deleted-volumes.js';
import { followUpLine } from '../../server/process/command-line.js';
import { explainOldServer } from '../../client/old-server.js';
import { stderr } from '../../server/process/terminal.js';

export interface DeletedClaimOptions extends ConnectOptions {
  readonly volume?: string;
  readonly node?: string;
}

/** The parameters that select the volume in a POST or DELETE. */
export const queryOf = ({ node, namespace, volume, isUnknown }: DeletedVolume): Record<string, string> => ({
  node,
  namespace,
  volume,
  ...(isUnknown && { unknown: 'true' }),
});

/** Warns of each node that did not answer. */
export async function readDeleted(client: ClusterClient, namespace: string | undefined): Promise<DeletedVolumeList> {
  const list = await client
    .get<DeletedVolumeList>(DELETED_VOLUMES_PATH, { namespace, unknown: 'true' })
    .catch(explainOldServer('volume'));
  for (const { node, message } of list.failures)
    stderr.line(`Warning: cannot list the deleted volumes of node ${node}: ${message}`);
  return list;
}

/** Throws unless exactly one volume matches: the newest is often the empty one that replaced the wanted one. */
export async function findDeleted(
  client: ClusterClient,
  key: string,
  { volume, node }: Pick<DeletedClaimOptions, 'volume' | 'node'>,
): Promise<DeletedVolume> {
  const [, namespace, claim] = /^([a-z0-9-]+)\/([a-z0-9][a-z0-9.-]*)$/.exec(key) ?? [];
  if (!namespace) throw new Error(`invalid claim ${JSON.stringify(key)}: use NAMESPACE/CLAIM, such as default/data`);
  const { items } = await readDeleted(client, namespace);
  const namesakes = items.filter((item) => item.claim === claim);
  const found = namesakes.filter(
    (item) => item.volume === (volume ?? item.volume) && item.node === (node ?? item.node),
  );
  if (volume !== undefined && new Set(found.map((item) => item.node)).size > 1) {
    const choices = found.map((item) => `${item.node} (${describeState(item)})`).join(', ');
    throw new Error(`several nodes have a copy of ${volume}; choose with --node: ${choices}`);
  }
  const unknown = found.find(({ isUnknown }) => isUnknown);
  if (unknown && volume === undefined) {
    const choices = found.map((item) => `${item.volume} (${describeState(item)})`).join(', ');
    throw new Error(`${key} has a volume that was never deleted; choose with --volume: ${choices}`);
  }
  // A directory has only names. The claim that replaced it has the size and the labels that the workload expects.
  if (unknown && found.length === 1)
    return { ...namesakes.findLast((item) => !item.isFromDeletedNamespace), ...unknown };
  if (!found[0])
    throw new Error(
      `found no such deleted volume of ${key}; see \`${followUpLine('volume', ['list', '--deleted'])}\`. A claim is deleted only after its pods, and only administrators see the volumes of a deleted namespace`,
    );
  if (found.length === 1) return found[0];
  const choices = found.map((item) => `${item.volume} (${describeState(item)})`).join(', ');
  throw new Error(`${key} was deleted ${found.length} times; choose with --volume: ${choices}`);
}
