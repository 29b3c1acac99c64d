/** `troupe volume restore`. */
import type { ClusterClient, ConnectOptions } from '../../../client/cluster-client.js';
import { withClient } from '../../../client/with-client.js';
import type { TransferClaim, TransferVolume, VolumeTransferSpec } from '../../../schemas/backups/volume-transfer.js';
import { followUpLine } from '../../../server/process/command-line.js';
import { stderr, stdout } from '../../../server/process/terminal.js';
import { runTransfer } from '../../../features/backups/client/cluster/follow-request.js';
import { ignoreCodes } from '../../../features/backups/client/cluster/list-items.js';
import { parseClaim } from '../../../features/backups/client/cluster/parse-claim.js';
import { acceptPlan } from '../../../features/backups/client/cluster/policy-plan.js';
import { readBackups } from '../../../features/backups/client/cluster/read-backups.js';
import {
  describeOtherMachines,
  describeRestore,
  findLeftClaims,
} from '../../../features/backups/client/volumes/restore-plan.js';
import {
  chooseSources,
  listSource,
  type RestoreSource,
  type SourceChoice,
} from '../../../features/backups/client/volumes/restore-sources.js';

interface RestoreOptions extends ConnectOptions, SourceChoice {
  readonly as?: string;
  readonly node?: string;
  readonly yes?: boolean;
  readonly dryRun?: boolean;
}

export async function restoreVolumes(keys: readonly string[], options: RestoreOptions): Promise<void> {
  const named = [...new Set(keys)].map(parseClaim);
  const [{ namespace }, { as: copy }] = [named[0]!, options];
  if (named.some((one) => one.namespace !== namespace))
    throw new Error('the claims are in different namespaces: restore them separately');
  if (copy !== undefined && (named.length > 1 || copy.includes('/')))
    throw new Error('--as takes the name of one new claim in the same namespace, and copies one claim');
  const names = named.map(({ name }) => name);
  await withClient(options, async (client) => {
    // A script may have only the permission to create VolumeTransfers. The controller then chooses the snapshots.
    const backups = await readBackups(client, namespace).catch(options.dryRun ? undefined : ignoreCodes(403));
    const sources = backups && (await chooseSources(client, backups, namespace, names, options));
    if (sources && !(await showPlan(client, namespace, sources, options))) return;
    for (const source of sources ?? []) await listSource(client, namespace, source);
    await restore(client, namespace, specOf(names, sources, options));
  });
}

/** Returns whether to go on. */
async function showPlan(
  client: ClusterClient,
  namespace: string,
  sources: readonly RestoreSource[],
  options: RestoreOptions,
): Promise<boolean> {
  const replaces = options.as === undefined && sources.some(({ exists }) => exists);
  const left = replaces ? await findLeftClaims(client, namespace, sources) : [];
  const plan = [...describeRestore(sources, left, options), ...(await describeOtherMachines(client, sources))];
  if (!replaces) stderr.lines(plan);
  return acceptPlan(replaces ? plan : [], options, 'Continue, and restart the pods?');
}

/** Names the snapshots that the user saw, even if a backup runs meanwhile. A controller of release 0.2.0 reads only `at`. */
function specOf(
  names: readonly string[],
  sources: readonly RestoreSource[] | undefined,
  { as: copy, empty, node, from, at }: RestoreOptions,
): VolumeTransferSpec {
  const claims = names.map((name, i): TransferClaim => {
    const snapshot = sources ? sources[i]!.snapshot?.id : from;
    return copy === undefined ? { name, empty, snapshot } : { name: copy, from: name, snapshot };
  });
  const times = sources?.flatMap(({ snapshot }) => snapshot?.time ?? []).sort();
  return { action: 'Restore', claims, node, at: times ? times.at(-1) : at };
}

async function restore(client: ClusterClient, namespace: string, spec: VolumeTransferSpec): Promise<void> {
  const { status } = await runTransfer(client, namespace, spec);
  stdout.line(`${status?.message}.`);
  for (const restored of status?.volumes ?? []) stdout.line(describeUndo(namespace, restored, status?.node));
}

/** After a restore on another node, the replaced data and the restored data have the same volume name. */
export function describeUndo(
  namespace: string,
  { claim, oldNode, volume }: Pick<TransferVolume, 'claim' | 'oldNode' | 'volume'>,
  node: string | undefined,
): string {
  const remove = `run \`${followUpLine('k', ['delete', 'pvc', claim, '-n', namespace])}\``;
  if (!oldNode) return `To undo this, ${remove}.`;
  const choice = oldNode === node ? `other than ${volume}` : `on node ${oldNode}`;
  return `Unless node ${oldNode} is lost, it keeps the replaced data of ${claim} for 24 hours. To undo this, scale the workload to 0, ${remove}, and undelete its most recently deleted volume ${choice} that \`${followUpLine('volume', ['list', '--deleted', '-n', namespace])}\` shows.`;
}
