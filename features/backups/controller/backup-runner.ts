/** Performs one BackupRun. After an interruption, it continues with the claims that it has not backed up. */
import { unlessGone } from '../../../actors/controllers/write-errors.js';
import { identifyClaim } from '../../../migrations/readers/features/backups/controller/identify-claim.js';
import { sleep } from '../../../runtime/process/clock.js';
import { BACKUP_TYPE, type Backup, type BackupStatus, hasEnded } from '../../../schemas/backups/backup.js';
import type { Position, SnapshotTag } from '../../../schemas/backups/backup-policy.js';
import { effectiveKeep } from '../../../schemas/backups/held-retention.js';
import { shortId } from '../../../schemas/backups/snapshot-order.js';
import type { VolumeBackup, VolumeBackupStatus, VolumeSnapshot } from '../../../schemas/backups/volume-backup.js';
import { StatusError } from '../../../schemas/errors.js';
import { keyOfObject, type ObjectKey, splitKey } from '../../../schemas/meta/object.js';
import { formatTime, parseTime } from '../../../schemas/meta/time.js';
import { advanceHead, nextPosition } from '../target/ownership.js';
import { BackupError, causeOf, GaveWayError, SuspendedError } from './backup-error.js';
import { assertMayWrite, findControlNode, policyOf } from './backup-target.js';
import { type BackupWork, itemsOf, refresh } from './backup-views.js';
import { pruneCluster, updatePolicy } from './catalogs.js';
import { pruneClaims } from './claim-pruning.js';
import { ClaimSnapshots } from './claim-snapshots.js';
import { ClusterSnapshots } from './cluster-snapshots.js';
import type { ReportProgress } from './node-jobs.js';
import { interimTag, retainClaim, withSnapshot } from './retention.js';
import type { RunContext } from './run-context.js';
import { assertOwner } from './target-owner.js';

const PROGRESS_GAP_MS = 1_000;
/** A run notices a takeover at its first step after this time. Reading the target takes about a second. */
const OWNER_GAP_MS = 60_000;
/** How often a run looks after itself while its claims wait or are backed up. */
const WATCH_GAP_MS = 5_000;
/** The times between the interim snapshots of the cluster. The last one is repeated. */
const INTERIM_GAPS_MS = [1, 3, 12, 44, 60].map((minutes) => minutes * 60_000);
/** Bounds the size of the policy. */
const OUTDATED_NODES_MAX = 20;

export class BackupRunner {
  readonly #failures: string[] = [];
  readonly #tag: string;
  readonly #waiting = new AbortController();
  readonly #outdatedNodes = new Set<string>();
  #targetId = '';
  #controlNode = '';
  #summary = '';
  /** Why the run is not complete, although nothing may have failed. */
  #omission: string | undefined;
  /** How many results of claims the last snapshot of the cluster has, and how many failures the policy knows. */
  #savedResults: number | undefined;
  #reportedFailures = 0;
  #reportedMs = -Infinity;
  #ownedMs = -Infinity;

  constructor(
    private readonly work: BackupWork,
    private readonly backup: Backup,
  ) {
    this.#tag = backup.metadata.uid;
  }

  async run(): Promise<void> {
    const { spec, status } = this.backup;
    let isSuspended = false;
    await this.#backUp().catch((error: unknown) => {
      isSuspended = error instanceof SuspendedError;
      this.#failures.unshift(causeOf(error));
    });
    const failure = describeFailures(this.#failures) ?? this.#omission;
    if (spec.allNamespaces && !isSuspended && !this.#isConcluded()) {
      if (failure === undefined) await updatePolicy(this.work, () => ({ failure, lastSuccessTime: status?.startTime }));
      else await this.#reportFailures(this.#failures);
    }
    const phase = failure === undefined ? 'Complete' : 'Failed';
    await this.#write({ phase, message: failure ?? this.#summary, completionTime: this.#now() });
  }

  async #backUp(): Promise<void> {
    const { work } = this;
    await refresh(work.views);
    this.#targetId = policyOf(work.views).spec.targetId;
    await this.#assertWanted();
    this.#controlNode = await findControlNode(work);
    await this.#inOrder(async () => {
      await this.#assertWanted();
      await work.jobs.run(
        this.#controlNode,
        'checkTarget',
        { repositories: [] },
        this.#progress('Checking the target'),
      );
      await this.#takePosition(false);
    });
    const context = this.#context();
    const claims = new ClaimSnapshots(work, context);
    const cluster = new ClusterSnapshots(work, context, this.#controlNode);
    await this.#takeClaims(claims, cluster);
    const [missed, ...others] = claims.unfinished;
    if (missed)
      this.#omission = `a later backup took over while this one waited for ${missed.hostPath ?? missed.key}${andMore(others)}`;
    await this.#inOrder(async () => {
      await this.#assertWanted();
      if (!missed || claims.resultCount !== this.#savedResults) await this.#save(claims, cluster, missed !== undefined);
      await cluster.expire().catch(this.#notePruning);
      await refresh(work.views);
      // Another owner may need what has expired here.
      this.#ownedMs = -Infinity;
      await pruneCluster(work, this.#forget).catch(this.#notePruning);
    });
    await pruneClaims(work, this.#records(), this.#forget, this.#notePruning);
    this.#summary = claims.summary + describeOutdated([...this.#outdatedNodes]);
  }

  async #takeClaims(claims: ClaimSnapshots, cluster: ClusterSnapshots): Promise<void> {
    const giveWay = (): void => this.#waiting.abort(new GaveWayError('a later backup took over'));
    const leave = this.backup.spec.allNamespaces ? this.work.turns.joinClusterRuns(giveWay) : undefined;
    const taken = new AbortController();
    const watching = this.#watch(claims, cluster, AbortSignal.any([taken.signal, this.work.stopping])).catch(
      (error: unknown) => this.#waiting.abort(error),
    );
    try {
      await claims.take();
    } finally {
      leave?.();
      taken.abort();
      await watching;
    }
  }

  /** Runs until the signal aborts or the run must stop, and rejects then. */
  async #watch(claims: ClaimSnapshots, cluster: ClusterSnapshots, signal: AbortSignal): Promise<never> {
    const { clock } = this.work;
    const gapsMs = [...INTERIM_GAPS_MS];
    let lastInterimMs = clock.monotonic();
    for (;;) {
      await sleep(clock, WATCH_GAP_MS, signal);
      try {
        await this.#assertWanted();
        if (claims.isWaiting) await this.#write({ message: 'Waiting for other backups' });
        if (!this.backup.spec.allNamespaces || clock.monotonic() - lastInterimMs < gapsMs[0]!) continue;
        await this.#saveInterim(claims, cluster);
        lastInterimMs = clock.monotonic();
        if (gapsMs.length > 1) gapsMs.shift();
      } catch (error) {
        if (!(error instanceof StatusError)) throw error;
      }
    }
  }

  /** A restore of the cluster finds a claim's snapshot only through a later one of the cluster, which cannot wait for all. */
  async #saveInterim(claims: ClaimSnapshots, cluster: ClusterSnapshots): Promise<void> {
    const hasNews = claims.resultCount !== this.#savedResults;
    const failure = hasNews ? await this.#inOrder(() => this.#save(claims, cluster, true)).catch(causeOf) : undefined;
    await this.#assertWanted();
    // A later snapshot of the cluster makes up for this one, so its failure does not fail the run.
    if (failure) await this.#reportFailures([failure, ...this.#failures]);
    else if (this.#failures.length > this.#reportedFailures) await this.#reportFailures(this.#failures);
  }

  /** Only within `#inOrder`. An interim snapshot has a tag of its own, so nothing takes it for the end of the run. */
  async #save(claims: ClaimSnapshots, cluster: ClusterSnapshots, isInterim: boolean): Promise<void> {
    const { spec, metadata } = this.backup;
    const { resultCount } = claims;
    const { tag, position } = await this.#takePosition(isInterim);
    await cluster.save(tag, position, spec.allNamespaces ? undefined : metadata.namespace);
    this.#savedResults = resultCount;
    // Other runs see only some of the nodes.
    if (!spec.allNamespaces || spec.missingSince || (isInterim && this.#outdatedNodes.size === 0)) return;
    const nodes = [...this.#outdatedNodes].sort().slice(0, OUTDATED_NODES_MAX);
    await updatePolicy(this.work, () => ({ outdatedResticNodes: nodes.length > 0 ? nodes : undefined }));
  }

  /** The position is stored before anything has it, so none is given twice. Also unlists what the target has lost. */
  async #takePosition(isInterim: boolean): Promise<{ tag: string; position: Position }> {
    const { work } = this;
    const state = await assertOwner(work, this.#controlNode);
    this.#ownedMs = work.clock.monotonic();
    await this.#assertWanted();
    const tag = isInterim ? interimTag(this.#tag, this.#nextPosition()) : this.#tag;
    const head = advanceHead(policyOf(work.views).status?.head, state, tag);
    const stored = new Set(state.snapshots);
    await updatePolicy(work, ({ snapshots }) => ({
      head,
      snapshots: snapshots?.filter((one) => stored.has(shortId(one))),
    }));
    await work.views.policies.fresh();
    return { tag, position: head.position };
  }

  #nextPosition(): Position {
    return nextPosition(policyOf(this.work.views).status?.head, this.#targetId);
  }

  /** The runs of the whole cluster go first. The others take turns, and each namespace has only one. */
  #inOrder(step: () => Promise<void>): Promise<void> {
    const { turns, views } = this.work;
    return turns.order.run(async () => {
      await views.policies.fresh();
      await step();
    }, this.backup.spec.allNamespaces === true);
  }

  async #reportFailures(failures: readonly string[]): Promise<void> {
    const message = describeFailures(failures);
    if (message !== undefined) await updatePolicy(this.work, () => ({ failure: { time: this.#now(), message } }));
    this.#reportedFailures = this.#failures.length;
  }

  readonly #forget = async (snapshots: readonly SnapshotTag[]): Promise<null> =>
    this.work.jobs.run(this.#controlNode, 'forget', { snapshots }, await this.#begin('Removing expired snapshots'));

  readonly #notePruning = (error: unknown): void => {
    if (error instanceof SuspendedError) throw error;
    this.#failures.push(`failed to remove expired snapshots: ${causeOf(error)}`);
  };

  #context(): RunContext {
    return {
      tag: this.#tag,
      targetId: this.#targetId,
      controlNode: this.#controlNode,
      failures: this.#failures,
      waiting: this.#waiting.signal,
      covers: (key) => this.#covers(key),
      isCurrent: (snapshot) => this.#isCurrent(snapshot),
      inOrder: (step) => this.#inOrder(step),
      nextPosition: () => this.#nextPosition(),
      // However long the snapshot took, its position is that of the first snapshot of the cluster that can list it.
      addSnapshot: (catalog, snapshot) => this.#addSnapshot(catalog, { ...snapshot, position: this.#nextPosition() }),
      noteRestic: (node, result) => {
        if (result?.hasOutdatedRestic === true) this.#outdatedNodes.add(node);
      },
      begin: (step) => this.#begin(step),
      assertWanted: () => this.#assertWanted(),
      now: () => this.#now(),
    };
  }

  /** A time in the future comes from a clock that was wrong. */
  #isCurrent({ tag, time }: VolumeSnapshot): boolean {
    const { missingSince } = this.backup.spec;
    if (tag === this.#tag) return true;
    const timeMs = parseTime(time);
    return missingSince !== undefined && timeMs >= parseTime(missingSince) && timeMs <= this.work.clock.now();
  }

  #addSnapshot(catalog: VolumeBackupStatus, added: VolumeSnapshot): VolumeBackupStatus {
    const policy = policyOf(this.work.views);
    const snapshots = withSnapshot(catalog, added).map((one) => identifyClaim(this.work.views, one, added));
    return retainClaim({ ...catalog, snapshots }, effectiveKeep(policy), policy.status?.snapshots);
  }

  async #begin(step: string): Promise<ReportProgress> {
    await this.#assertWanted();
    if (this.work.clock.monotonic() - this.#ownedMs > OWNER_GAP_MS) {
      await assertOwner(this.work);
      this.#ownedMs = this.work.clock.monotonic();
    }
    await this.#write({ message: step });
    return this.#progress(step);
  }

  #progress(step: string): ReportProgress {
    return async (detail) => {
      await this.#assertWanted();
      if (this.work.clock.monotonic() - this.#reportedMs < PROGRESS_GAP_MS) return;
      this.#reportedMs = this.work.clock.monotonic();
      await this.#write({ message: detail ? `${step}: ${detail}` : step });
    };
  }

  async #assertWanted(): Promise<void> {
    const { views } = this.work;
    const stored = views.runs.get(keyOfObject(this.backup));
    if (stored?.metadata.uid !== this.#tag || hasEnded(stored)) throw new BackupError('the backup was cancelled');
    if (policyOf(views).spec.targetId !== this.#targetId) throw new BackupError('the target changed during the backup');
    await assertMayWrite(this.work);
  }

  async #write(change: BackupStatus): Promise<void> {
    const merge = (stored: Backup) => (hasEnded(stored) ? undefined : { ...stored.status, ...change });
    await unlessGone(this.work.client.updateStatus(BACKUP_TYPE, keyOfObject(this.backup), this.#tag, merge));
  }

  /** `troupe restore` ends the run that made the restored snapshot, and records its result. */
  #isConcluded(): boolean {
    const stored = this.work.views.runs.get(keyOfObject(this.backup));
    return stored?.metadata.uid === this.#tag && hasEnded(stored);
  }

  #records(): VolumeBackup[] {
    return itemsOf(this.work.views.records).filter((record) => this.#covers(keyOfObject(record)));
  }

  #covers(claim: ObjectKey): boolean {
    return this.backup.spec.allNamespaces === true || splitKey(claim).namespace === this.backup.metadata.namespace;
  }

  #now(): string {
    return formatTime(this.work.clock.now());
  }
}

const andMore = ({ length }: readonly unknown[]): string => (length > 0 ? ` (and ${length} more)` : '');

const describeFailures = ([first, ...others]: readonly string[]): string | undefined =>
  first === undefined ? undefined : first + andMore(others);

const describeOutdated = ([node, ...others]: readonly string[]): string =>
  node === undefined ? '' : `. Restores need a newer restic on node ${node}${andMore(others)}: see \`troupe problems\``;
