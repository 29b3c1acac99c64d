/** `troupe backup resume`, with which a restored cluster takes over its target. */
import { randomUUID } from 'node:crypto';
import type { ClusterClient } from '../../../client/cluster-client.js';
import { ensureInstallation } from '../../../features/backups/cluster/local-cluster.js';
import { assertSameTarget, readPolicy, withOwnClient } from '../../../features/backups/cluster/stored-policy.js';
import { requireRestic } from '../../../features/backups/restic/find-restic.js';
import {
  type ClusterHistory,
  readClusterHistory,
  writeRecord,
} from '../../../features/backups/target/cluster-repository.js';
import { describeForeignEntry, findForeignEntry, headAt } from '../../../features/backups/target/ownership.js';
import { readIndex, type SnapshotIndex } from '../../../features/backups/target/snapshot-index.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import type { BackupPolicy, TargetHead } from '../../../schemas/backups/backup-policy.js';
import { formatKeep, isShorter, mergeKeep } from '../../../schemas/backups/held-retention.js';
import type { TargetEntry } from '../../../schemas/messages/backup-jobs.js';
import { formatTime } from '../../../schemas/meta/time.js';
import { Progress } from '../../../server/process/progress.js';
import { stdout } from '../../../server/process/terminal.js';
import { openClusterRepository } from '../../../features/backups/client/target/cluster-snapshot.js';
import { type OpenTarget, openTargetWith } from '../../../features/backups/client/target/open-target.js';
import { type OwnClusterOptions, requireOwnCluster } from '../../cluster/own-cluster.js';
import { acceptPlan } from '../../../features/backups/client/cluster/policy-plan.js';
import { adoptTarget, patchPolicy } from '../../../features/backups/client/cluster/policy-writes.js';
import { unlistMissingSnapshots } from '../../../features/backups/client/target/unlist-snapshots.js';

interface ResumeOptions extends OwnClusterOptions {
  readonly yes?: boolean;
  readonly takeOver?: boolean;
}

export async function resume(options: ResumeOptions): Promise<void> {
  const cluster = requireOwnCluster(options);
  await withOwnClient(cluster, async (client) => {
    const { policy, access } = await readPolicy(client);
    const { spec, status } = policy;
    const installation = ensureInstallation(cluster, new SystemRandom());
    const isRestored = spec.installation !== installation;
    if (!spec.suspend && !isRestored && !status?.takenOver && !options.takeOver)
      return void stdout.line('Backups are not suspended.');
    const executable = await requireRestic(new Progress(), options.yes);
    await assertSameTarget(openClusterRepository(access, executable), policy);
    const target = await openTargetWith(access, executable);
    const history = await readClusterHistory(target.cluster, target.id);
    const foreign = findForeignEntry(status?.head, { targetId: target.id, newest: history.newest });
    if (foreign && !isRestored && !options.takeOver)
      throw new Error(
        `cannot resume backups, because ${describeForeignEntry(foreign, installation)}. If this cluster has the current data, shut the other one down and pass --take-over`,
      );
    if (foreign && !options.takeOver) await acceptPlan([describeLaterEntry(foreign)], options, 'Take over the target?');
    await patchPolicy(client, { suspend: true });
    if (isRestored || foreign) await takeOver(client, policy, target, history, installation);
    else await adoptTarget(client, { snapshots: history.snapshots, head: ownHead(policy), heldKeep: undefined });
    await patchPolicy(client, { suspend: null, installation });
    stdout.line(`Backups to ${access.target} are resumed, and one starts now.`);
    if (isRestored || foreign)
      stdout.line('This cluster now owns the target. Any other copy of it stops its backups, and reports a problem.');
  });
}

const describeLaterEntry = ({ time }: TargetEntry): string =>
  `Warning: another copy of this cluster wrote to the target at ${time}, after the backup from which this one was restored. If it still runs, its backups stop, and this cluster's data becomes the newest backup.`;

const ownHead = ({ spec: { targetId }, status }: BackupPolicy): TargetHead =>
  status?.head?.targetId === targetId ? status.head : headAt({ targetId });

/** The record comes first, so that the former owner stops pruning before the catalogs are compared with the target. */
async function takeOver(
  client: ClusterClient,
  policy: BackupPolicy,
  target: OpenTarget,
  { snapshots, newest: before }: ClusterHistory,
  installation: string,
): Promise<void> {
  const term = Math.max(before?.position.term ?? 0, ownHead(policy).position.term) + 1;
  const time = formatTime(new SystemClock().now());
  const newest = { position: { term, sequence: 0 }, tag: randomUUID(), installation, time };
  await writeRecord(target.cluster, 'takeover', newest, `Installation ${installation} took over at ${time}.\n`);
  const last = snapshots.at(-1);
  const index = last && (await readIndex(target.cluster, last.id));
  if (index) await adoptRetention(client, policy, index, last.time);
  if (last && !ownHead(policy).tags.includes(last.tag)) await unlistMissingSnapshots(client, target);
  await adoptTarget(client, { snapshots, head: headAt({ targetId: target.id, newest }), heldKeep: index?.heldKeep });
}

/** A cluster that was restored from an earlier backup must not delete what a later retention has kept. */
async function adoptRetention(
  client: ClusterClient,
  { spec }: BackupPolicy,
  index: SnapshotIndex,
  time: string,
): Promise<void> {
  if (!index.keep || !isShorter(spec.keep, index.keep)) return;
  const keep = mergeKeep(spec.keep, index.keep);
  await patchPolicy(client, { keep });
  stdout.line(`The retention is raised to ${formatKeep(keep)}, to keep what the backup of ${time} kept.`);
}
