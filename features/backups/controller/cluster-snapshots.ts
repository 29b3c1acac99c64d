/** The part of a BackupRun that saves the cluster's objects and keys, and decides which of their snapshots expire. */
import type { NamespaceIdentity, ObjectsSnapshot, Position } from '../../../schemas/backups/backup-policy.js';
import { effectiveKeep } from '../../../schemas/backups/held-retention.js';
import { shortId } from '../../../schemas/backups/snapshot-order.js';
import { CLUSTER_REPOSITORY } from '../restic/repository-access.js';
import { BackupError, causeOf } from './backup-error.js';
import { policyOf } from './backup-target.js';
import type { BackupWork } from './backup-views.js';
import { updatePolicy } from './catalogs.js';
import { checkSnapshot } from './node-jobs.js';
import { expireCluster, selectExpiring, withSnapshot } from './retention.js';
import type { RunContext } from './run-context.js';

/** Bounds the size of the policy. A snapshot that is the last of more namespaces is simply never released. */
const LAST_OF_MAX = 20;
const FURTHER: NamespaceIdentity = { name: '…' };

export class ClusterSnapshots {
  constructor(
    private readonly work: BackupWork,
    private readonly run: RunContext,
    private readonly node: string,
  ) {}

  /** `namespace` is that of a run that is not for all. */
  async save(tag: string, position: Position, namespace: string | undefined): Promise<void> {
    const { targetId } = this.run;
    const report = await this.run.begin("Backing up the cluster's objects and keys");
    const described = { tag, time: this.run.now(), position, namespace };
    const missed = this.#listed.flatMap(({ lastOf = [] }) => lastOf.flatMap(({ uid }) => uid ?? []));
    const result = await this.work.jobs.run(this.node, 'saveCluster', { ...described, missed }, report);
    await this.run.assertWanted();
    const added = { ...described, ...checkSnapshot(result), targetId, repository: CLUSTER_REPOSITORY };
    this.run.noteRestic(this.node, result);
    await updatePolicy(this.work, (catalog) => ({
      snapshots: withSnapshot<ObjectsSnapshot>(catalog, added).map((one) => release(one, result.present ?? [])),
    }));
  }

  /** A snapshot expires only after it was compared with the next one. Throws BackupError. */
  async expire(): Promise<void> {
    const { work } = this;
    await work.views.policies.fresh();
    const listed = this.#listed;
    const ids: string[] = [];
    for (const one of selectExpiring(listed, effectiveKeep(policyOf(work.views)))) {
      const lost = await this.#findLostNamespaces(one, listed[listed.indexOf(one) + 1]!);
      if (lost.length === 0) ids.push(one.id);
      else await updatePolicy(work, ({ snapshots = [] }) => ({ snapshots: markLast(snapshots, one.id, lost) }));
    }
    await updatePolicy(work, (catalog) => expireCluster(catalog, ids));
  }

  async #findLostNamespaces(snapshot: ObjectsSnapshot, next: ObjectsSnapshot): Promise<readonly NamespaceIdentity[]> {
    const report = await this.run.begin('Looking for the last backups of deleted namespaces');
    const request = { id: snapshot.id, time: snapshot.time, nextId: next.id };
    const lost = await this.work.jobs.run(this.node, 'findLostNamespaces', request, report).catch(causeOf);
    if (typeof lost === 'string')
      throw new BackupError(`cannot compare the snapshots ${shortId(snapshot)} and ${shortId(next)}: ${lost}`);
    return lost.length > LAST_OF_MAX ? [...lost.slice(0, LAST_OF_MAX), FURTHER] : lost;
  }

  get #listed(): ObjectsSnapshot[] {
    const { snapshots = [] } = policyOf(this.work.views).status ?? {};
    return snapshots.filter(({ targetId }) => targetId === this.run.targetId);
  }
}

/** A later snapshot has the namespaces with these UIDs again. */
function release(snapshot: ObjectsSnapshot, uids: readonly (string | undefined)[]): ObjectsSnapshot {
  const lastOf = snapshot.lastOf?.filter(({ uid }) => uid === undefined || !uids.includes(uid));
  return { ...snapshot, lastOf: lastOf?.length ? lastOf : undefined };
}

/** A namespace that was emptied several times holds only the last of its marked snapshots. */
function markLast(
  snapshots: readonly ObjectsSnapshot[],
  id: string,
  lastOf: readonly NamespaceIdentity[],
): ObjectsSnapshot[] {
  const index = snapshots.findIndex((one) => one.id === id);
  const uids = lastOf.map(({ uid }) => uid);
  return snapshots.map((one, i) => (i === index ? { ...one, lastOf } : i < index ? release(one, uids) : one));
}
