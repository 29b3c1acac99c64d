/** The jobs that need the cluster's keys. They read those from the API, as this machine's administrator. */
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import type { BackupPolicy } from '../../../schemas/backups/backup-policy.js';
import { shortId } from '../../../schemas/backups/snapshot-order.js';
import type { ClusterJobs } from '../../../schemas/messages/backup-jobs.js';
import { ensureInstallation } from '../cluster/local-cluster.js';
import { assertSameTarget, readPolicy, withAgentClient } from '../cluster/stored-policy.js';
import { accessTo, CLUSTER_REPOSITORY } from '../restic/repository-access.js';
import type { Restic } from '../restic/restic.js';
import { ResticError } from '../restic/restic-error.js';
import { readClusterHistory, snapshotLabels } from '../target/cluster-repository.js';
import { proveControlNode } from '../target/proofs.js';
import { findLostNamespaces, LAYOUT, readIndex, restorableUids } from '../target/snapshot-index.js';
import { withExport } from './cluster-export.js';
import type { JobContext, JobHandler } from './job-context.js';
import { locateCluster } from './locate-cluster.js';

export const clusterJobs: { readonly [K in keyof ClusterJobs]: JobHandler<K> } = {
  async identify({ challenge }, context) {
    const cluster = locateCluster(context);
    const identity = { installation: ensureInstallation(cluster, context.agent.random), readsOrder: true as const };
    if (challenge === undefined) return identity;
    const { access } = await withAgentClient(cluster, readPolicy);
    return { ...identity, proof: proveControlNode(access.recoveryKey, context.agent.nodeName, challenge) };
  },

  async inspectTarget(_, context) {
    const { policy, open } = await openTarget(context);
    const { targetId } = policy.spec;
    const { newest, snapshots } = await readClusterHistory(await open(CLUSTER_REPOSITORY), targetId);
    return { targetId, newest, snapshots: snapshots.map(shortId) };
  },

  async checkTarget({ repositories }, context) {
    const { policy, open } = await openTarget(context);
    const restic = await open(CLUSTER_REPOSITORY);
    await assertSameTarget(restic, policy);
    await restic.unlock();
    // One damaged repository must not stop the other claims. Its own backup and pruning report it.
    for (const repository of repositories)
      await (await open(repository)).unlock().catch((error: unknown) => {
        if (!(error instanceof ResticError) || error.reason === 'unreachable') throw error;
      });
    return null;
  },

  async saveCluster({ tag, time, position, namespace, missed }, context) {
    const { policy, open } = await openTarget(context);
    const restic = await open(CLUSTER_REPOSITORY);
    const labels = snapshotLabels(position, policy.spec.installation, namespace);
    return withExport(context, async (directory) => {
      const uids = restorableUids(JSON.parse(await readFile(path.join(directory, LAYOUT.index), 'utf8')));
      const result = await restic.backUpDirectory(directory, { tag, time, labels, readsAll: true });
      return {
        ...result,
        present: missed.filter((uid) => uids.has(uid)),
        hasOutdatedRestic: context.hasOutdatedRestic(),
      };
    });
  },

  async findLostNamespaces({ id, time, nextId }, context) {
    const restic = await (await openTarget(context)).open(CLUSTER_REPOSITORY);
    return findLostNamespaces(await readIndex(restic, id), time, await readIndex(restic, nextId));
  },

  async forget({ snapshots }, context) {
    const { policy, open } = await openTarget(context);
    if (snapshots.some(({ targetId }) => targetId !== policy.spec.targetId)) throw new Error('the target has changed');
    for (const [repository, own] of Map.groupBy(snapshots, (one) => one.repository))
      await (await open(repository)).forget(own.map(({ tag }) => tag));
    return null;
  },
};

/** Throws unless this installation may write to the target. */
async function openTarget(
  context: JobContext,
): Promise<{ policy: BackupPolicy; open: (repository: string) => Promise<Restic> }> {
  const cluster = locateCluster(context);
  const { policy, access } = await withAgentClient(cluster, readPolicy);
  if (policy.spec.suspend || policy.spec.installation !== ensureInstallation(cluster, context.agent.random))
    throw new Error('backups are suspended: run `troupe backup resume`');
  return { policy, open: (repository) => context.openRestic(accessTo(access, repository)) };
}
