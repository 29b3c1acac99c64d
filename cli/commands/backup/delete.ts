/** `troupe backup delete`: removes the snapshots that never expire. Safe to repeat. */
import type { ClusterClient } from '../../../client/cluster-client.js';
import { ensureInstallation } from '../../../features/backups/cluster/local-cluster.js';
import { readPolicy, requirePolicy, withOwnClient } from '../../../features/backups/cluster/stored-policy.js';
import { requireRestic } from '../../../features/backups/restic/find-restic.js';
import { CLUSTER_REPOSITORY } from '../../../features/backups/restic/repository-access.js';
import { type ClusterHistory, readClusterHistory } from '../../../features/backups/target/cluster-repository.js';
import { findForeignEntry } from '../../../features/backups/target/ownership.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import type { Snapshot } from '../../../schemas/backups/backup-policy.js';
import { findById, shortId } from '../../../schemas/backups/snapshot-order.js';
import { formatBytes } from '../../../schemas/text/format-bytes.js';
import { Progress } from '../../../server/process/progress.js';
import { confirm, isInteractive } from '../../../server/process/prompt.js';
import { stderr, stdout } from '../../../server/process/terminal.js';
import { columnsOf } from '../../../server/process/table.js';
import { activeTransfers } from '../../../features/backups/client/cluster/follow-request.js';
import { earlierSnapshotsOf } from '../../../features/backups/client/target/list-snapshots.js';
import { type OpenTarget, openTargetWith } from '../../../features/backups/client/target/open-target.js';
import { refuseElsewhere } from '../../cluster/require-cluster.js';
import { type OwnClusterOptions, requireOwnCluster, STORE_PLACES } from '../../cluster/own-cluster.js';
import { parseClaim } from '../../../features/backups/client/cluster/parse-claim.js';
import { readBackups } from '../../../features/backups/client/cluster/read-backups.js';
import { readClaimSnapshots } from '../../../features/backups/client/target/target-claims.js';
import { unlistSnapshots } from '../../../features/backups/client/target/unlist-snapshots.js';

interface DeleteOptions extends OwnClusterOptions {
  readonly yes?: boolean;
  readonly dryRun?: boolean;
}

/** `source` is `cluster` or NAMESPACE/CLAIM. */
export async function deleteSnapshots(source: string, ids: readonly string[], options: DeleteOptions): Promise<void> {
  const isCluster = source === CLUSTER_REPOSITORY;
  if (!isCluster) parseClaim(source);
  const cluster = requireOwnCluster(options);
  refuseElsewhere(options, STORE_PLACES);
  await withOwnClient(cluster, async (client) => {
    const { access } = await readPolicy(client);
    const target = await openTargetWith(access, await requireRestic(new Progress(), options.yes));
    const installation = ensureInstallation(cluster, new SystemRandom());
    const history = await readOwnHistory(client, target, installation);
    const chosen = isCluster ? chooseOfCluster(history, ids) : await chooseOfClaim(client, target, source, ids);
    if (!(await mayDelete(source, chosen, options))) return;
    // Each run compares the cluster's own catalog with the target.
    if (!isCluster)
      await unlistSnapshots(
        client,
        source,
        chosen.map(({ id }) => id),
      );
    for (const [repository, own] of Map.groupBy(chosen, (one) => one.repository))
      await new Progress().step(`Pruning ${repository}`, () =>
        target.open(repository).forgetIds(own.map(({ id }) => id)),
      );
    stdout.line(`Deleted ${chosen.length} of the snapshots of ${source}.`);
  });
}

/** Throws unless this cluster may write to the target. */
async function readOwnHistory(
  client: ClusterClient,
  target: OpenTarget,
  installation: string,
): Promise<ClusterHistory> {
  const history = await readClusterHistory(target.cluster, target.id);
  const { spec, status } = await requirePolicy(client);
  const isOwner = spec.installation === installation && spec.targetId === target.id;
  if (spec.suspend || !isOwner || findForeignEntry(status?.head, { targetId: target.id, newest: history.newest }))
    throw new Error(
      'nothing was deleted, because backups are suspended or the target belongs to another cluster: see `troupe backup list`',
    );
  return history;
}

function selectByIds<S extends Snapshot>(snapshots: readonly S[], ids: readonly string[], source: string): S[] {
  const found = ids.map((id) => {
    const one = findById(snapshots, id);
    if (!one) throw new Error(`the target has no snapshot ${id} of ${source}: see \`troupe backup list --all\``);
    return one;
  });
  return [...new Set(found)];
}

function chooseOfCluster({ snapshots }: ClusterHistory, ids: readonly string[]): Snapshot[] {
  if (ids.length === 0) throw new Error("specify the IDs of the cluster's snapshots: see `troupe backup list --all`");
  const chosen = selectByIds(snapshots, ids, CLUSTER_REPOSITORY);
  if (chosen.includes(snapshots.at(-1)!))
    throw new Error(`${shortId(snapshots.at(-1)!)} is the last backup of the cluster: run \`troupe backup now\` first`);
  return chosen;
}

/** Without IDs, chooses the snapshots of all deleted claims that had the name. */
async function chooseOfClaim(
  client: ClusterClient,
  target: OpenTarget,
  key: string,
  ids: readonly string[],
): Promise<readonly Snapshot[]> {
  const named = parseClaim(key);
  if ((await activeTransfers(client, named.namespace)).length > 0)
    throw new Error(`a restore or move in namespace ${named.namespace} may need these snapshots: wait for it`);
  const stored = await readClaimSnapshots(target, named);
  const claim = (await readBackups(client, named.namespace)).claims.find((one) => one.claim === named.name);
  const live = claim?.state === 'Deleted' ? undefined : claim;
  const current = live?.snapshots.filter((one) => !earlierSnapshotsOf(live).includes(one)) ?? [];
  const chosen =
    ids.length > 0
      ? selectByIds(stored, ids, key)
      : stored.filter(({ repository }) => !current.some((one) => one.repository === repository));
  if (chosen.length === 0)
    throw new Error(`the target has no snapshots of a deleted claim ${key}: name the IDs to delete`);
  if (live?.last && chosen.some(({ id }) => id === live.last!.id))
    throw new Error(
      `${shortId(live.last)} is the last backup of the existing claim ${key}: run \`troupe backup now\` first`,
    );
  return chosen;
}

async function mayDelete(
  source: string,
  chosen: readonly Snapshot[],
  { yes, dryRun }: DeleteOptions,
): Promise<boolean> {
  const rows = chosen.map((one) => [shortId(one), one.time, formatBytes(one.bytes)]);
  stderr.lines([
    `These snapshots of ${source} will be deleted for good:`,
    ...columnsOf([['ID', 'TIME', 'SIZE'], ...rows]),
  ]);
  if (dryRun) stderr.line('No changes were made (--dry-run).');
  else if (!yes && !(isInteractive() && (await confirm('Delete them?', false))))
    throw new Error('nothing was deleted: pass --yes to confirm');
  return !dryRun;
}
