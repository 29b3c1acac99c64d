/** Describes what `troupe volume restore` replaces, and which data of the same pods it leaves as it is. */
import type { ClusterClient } from '../../../../client/cluster-client.js';
import { shortId } from '../../../../schemas/backups/snapshot-order.js';
import { internalAddressOf } from '../../../../schemas/kinds/core/node-address.js';
import { type KubeObject, keyOf, keyOfObject, type Node } from '../../../../schemas/meta/object.js';
import { followUpLine } from '../../../../server/process/command-line.js';
import { ignoreCodes, listItems } from '../cluster/list-items.js';
import { podsIn } from '../namespace/restored-claims.js';
import { groupByPods } from '../cluster/node-chooser.js';
import { scopeOf } from '../cluster/read-backups.js';
import type { RestoreSource, SourceChoice } from './restore-sources.js';

const keyOfSource = ({ claim: { namespace, claim } }: RestoreSource): string => keyOf(namespace, claim);

/** Returns the other claims of the pods that use these. A workload that is scaled to 0 counts too. */
export async function findLeftClaims(
  client: ClusterClient,
  namespace: string,
  sources: readonly RestoreSource[],
): Promise<string[]> {
  const list = async (root: string, kind: string): Promise<KubeObject[]> => {
    const path = `${root}${scopeOf(namespace)}/${kind.toLowerCase()}s`;
    const items = await listItems<KubeObject>(client, path).catch(ignoreCodes(403));
    return items?.map((item) => ({ ...item, kind })) ?? [];
  };
  const [claims, ...users] = await Promise.all([
    list('/api/v1', 'PersistentVolumeClaim'),
    list('/api/v1', 'Pod'),
    list('/apis/apps/v1', 'Deployment'),
    list('/apis/apps/v1', 'StatefulSet'),
  ]);
  const byKey = new Map(claims.map((claim) => [keyOfObject(claim), claim]));
  const restored = sources.map(keyOfSource);
  return groupByPods([...byKey.keys()], podsIn(users.flat(), namespace, false, byKey))
    .flatMap((group) => (group.claims.some((key) => restored.includes(key)) ? group.claims : []))
    .filter((key) => !restored.includes(key));
}

/** A copy of a machine holds its Node while the original is cut off, and is then backed up in its place. */
export async function describeOtherMachines(
  client: ClusterClient,
  sources: readonly RestoreSource[],
): Promise<string[]> {
  if (!sources.some(({ snapshot }) => snapshot?.nodeAddress)) return [];
  const nodes = (await listItems<Node>(client, '/api/v1/nodes').catch(ignoreCodes(403))) ?? [];
  const addresses = new Map(nodes.map((node) => [node.metadata.name, internalAddressOf(node)]));
  return sources.flatMap((source) => {
    const { node = '', nodeAddress } = source.snapshot ?? {};
    const current = addresses.get(node);
    if (!nodeAddress || !current || current === nodeAddress) return [];
    return `Warning: this backup of ${keyOfSource(source)} is from the machine at ${nodeAddress}, but node ${node} is now at ${current}. If that was a clone, its data is outdated: choose another backup with --from.`;
  });
}

/** Pure. `left` are the other claims of the same pods. */
export function describeRestore(
  sources: readonly RestoreSource[],
  left: readonly string[],
  options: SourceChoice & { readonly as?: string },
): string[] {
  const lines = sources.flatMap((source) => [describeSource(source, options.as), ...describeDoubts(source, options)]);
  const tags = new Set(sources.map(({ snapshot }) => snapshot?.tag));
  if (tags.size > 1) lines.push('Warning: these snapshots are from different backups, so their data may not match.');
  if (left.length === 0) return lines;
  const id = sources[0]?.snapshot && shortId(sources[0].snapshot);
  const together = ['restore', ...sources.map(keyOfSource), ...left, ...(id ? ['--from', id] : ['--empty'])];
  return [
    ...lines,
    `Warning: the same pods also use ${left.join(', ')}, whose data stays as it is now. A database whose files are from different times can be corrupt. To restore all of them, run \`${followUpLine('volume', together)}\`.`,
  ];
}

function describeSource(source: RestoreSource, copy: string | undefined): string {
  const { snapshot, exists, earlier } = source;
  const owner = earlier.some(({ id }) => id === snapshot?.id)
    ? 'the backup of an earlier claim with this name'
    : 'its backup';
  const data = snapshot ? `${owner} from ${snapshot.time} (${shortId(snapshot)})` : 'an empty volume';
  if (copy !== undefined) return `Copy ${keyOfSource(source)} to the new claim ${copy}, with ${data}.`;
  return `${exists ? 'Replace the data of' : 'Create'} ${keyOfSource(source)} with ${data}.`;
}

/** The user who named a snapshot has chosen already. */
function describeDoubts(source: RestoreSource, { at, from }: SourceChoice): string[] {
  const { claim, snapshot, earlier } = source;
  if (!snapshot || from !== undefined) return [];
  const doubts =
    claim.state === 'Failed' && at === undefined ? [`Warning: a later backup failed: ${claim.message}.`] : [];
  const other = earlier.at(-1);
  if (!other || earlier.some(({ id }) => id === snapshot.id)) return doubts;
  const command = followUpLine('volume', ['restore', keyOfSource(source), '--from', shortId(other)]);
  return [
    ...doubts,
    `Note: an earlier claim with this name has a backup from ${other.time}. To use it, run \`${command}\`.`,
  ];
}
