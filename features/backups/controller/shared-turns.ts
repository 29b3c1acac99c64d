/** What the BackupRuns that run at the same time share. It is in memory, because a restarted controller repeats their jobs. */
import type { Clock } from '../../../runtime/process/clock.js';
import { Limiter } from '../../../runtime/process/limiter.js';
import { nodesAtOnceOf, POLICY_NAME } from '../../../schemas/backups/backup-policy.js';
import type { ObjectKey } from '../../../schemas/meta/object.js';
import type { BackupViews } from './backup-views.js';
import { JobQueue } from './job-queue.js';

/** The oldest, which may need long to complete, and the newest. */
const CLUSTER_RUNS_MAX = 2;

export class SharedTurns {
  /**
   * For taking a position, for all work on the cluster's repository, and for listing a volume's snapshot. So a later
   * position always has later catalogs. No work in it may depend on a worker or on a pod.
   */
  readonly order = new Limiter(1);
  readonly snapshots: JobQueue;
  /** These all run on one control-plane node. A worker can make those of its repositories slow. */
  readonly removals: JobQueue;
  /** The claims for which a run waits in `removals`, or has a place there. */
  readonly pruning = new Set<ObjectKey>();
  readonly #claims = new Map<ObjectKey, Promise<void>>();
  readonly #clusterRuns: (() => void)[] = [];

  constructor(clock: Clock, { policies }: BackupViews) {
    this.snapshots = new JobQueue(clock, () => nodesAtOnceOf(policies.get(POLICY_NAME)?.spec ?? { target: '' }));
    this.removals = new JobQueue(clock, () => 1);
  }

  isClaimBusy(key: ObjectKey): boolean {
    return this.#claims.has(key);
  }

  /** Waits for earlier work on these claims. restic cannot back up to a repository while it prunes that. */
  async withClaims<T>(keys: readonly ObjectKey[], work: () => Promise<T>): Promise<T> {
    const earlier = keys.flatMap((key) => this.#claims.get(key) ?? []);
    const { promise, resolve } = Promise.withResolvers<void>();
    for (const key of keys) this.#claims.set(key, promise);
    try {
      await Promise.all(earlier);
      return await work();
    } finally {
      for (const key of keys) if (this.#claims.get(key) === promise) this.#claims.delete(key);
      resolve();
    }
  }

  /**
   * Keeps the runs of the whole cluster from piling up behind a slow namespace. `giveWay` is called if a later one takes
   * this one's place. Returns the function to call at the end of the run.
   */
  joinClusterRuns(giveWay: () => void): () => void {
    if (this.#clusterRuns.length >= CLUSTER_RUNS_MAX) this.#clusterRuns.pop()!();
    this.#clusterRuns.push(giveWay);
    return () => {
      const index = this.#clusterRuns.indexOf(giveWay);
      if (index >= 0) this.#clusterRuns.splice(index, 1);
    };
  }
}
