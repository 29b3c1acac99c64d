/** Performs one BackupRun. After an interruption, it continues with the claims that it has not backed up. */
import { unlessGone } from '../../../actors/controllers/write-errors.js';
import { BACKUP_TYPE, type Backup, type BackupStatus, hasEnded } from '../../../schemas/backups/backup.js';
import type { Position, SnapshotTag } from '../../../schemas/backups/backup-policy.js';
import { effectiveKeep } from '../../../schemas/backups/held-retention.js';
import { shortId } from '../../../schemas/backups/snapshot-order.js';
import type { VolumeBackup, VolumeBackupStatus, VolumeSnapshot } from '../../../schemas/backups/volume-backup.js';
import { keyOf, keyOfObject, type ObjectKey, splitKey } from '../../../schemas/meta/object.js';
import { formatTime, parseTime } from '../../../schemas/meta/time.js';
import { advanceHead } from '../target/ownership.js';
import { BackupError, causeOf, SuspendedError } from './backup-error.js';
import { assertMayWrite, policyOf, repositoryOf } from './backup-target.js';
import { type BackupWork, itemsOf, refresh } from './backup-views.js';
import { pruneClaim, pruneCluster, updatePolicy } from './catalogs.js';
import { ClaimSnapshots, type RunContext } from './claim-snapshots.js';
import { ClusterSnapshots } from './cluster-snapshots.js';
import type { ReportProgress } from './node-jobs.js';
import { retainClaim, withSnapshot } from './retention.js';
import { assertOwner } from './target-owner.js';

const PROGRESS_GAP_MS = 1_000;
/** A run notices a takeover at its first step after this time. Reading the target takes about a second. */
const OWNER_GAP_MS = 60_000;

export class BackupRunner {
  readonly #failures: string[] = [];
  readonly #tag: string;
  #targetId = '';
  #summary = '';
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
    const startTime = status?.startTime ?? this.#now();
    await this.#write({ phase: 'Running', startTime, message: 'Checking the target' });
    let isSuspended = false;
    await this.#backUp().catch((error: unknown) => {
      isSuspended = error instanceof SuspendedError;
      this.#failures.unshift(causeOf(error));
    });
    const [first, ...others] = this.#failures;
    const failure = first === undefined ? undefined : first + (others.length > 0 ? ` (and ${others.length} more)` : '');
    const time = this.#now();
    if (spec.allNamespaces && !isSuspended && !this.#isConcluded())
      await updatePolicy(this.work, () =>
        failure === undefined ? { failure, lastSuccessTime: startTime } : { failure: { time, message: failure } },
      );
    const message = failure ?? this.#summary;
    await this.#write({ phase: failure === undefined ? 'Complete' : 'Failed', message, completionTime: time });
  }

  async #backUp(): Promise<void> {
    const { work } = this;
    const { views, jobs } = work;
    await refresh(views);
    this.#targetId = policyOf(views).spec.targetId;
    await this.#assertWanted();
    const { node } = await jobs.findControlNode();
    const expired = this.#records().flatMap(({ status }) => status?.expired ?? []);
    const repositories = [...new Set(expired.map(({ repository }) => repository))];
    await jobs.run(node, 'checkTarget', { repositories }, this.#progress('Checking the target'));
    const context = this.#contextAt(await this.#takePosition(node));
    const claims = new ClaimSnapshots(work, context);
    await claims.take();
    this.#summary = claims.summary;
    const cluster = new ClusterSnapshots(work, context, node);
    await cluster.save(this.backup.spec.allNamespaces ? undefined : this.backup.metadata.namespace);
    await cluster.expire().catch(this.#notePruning);
    await this.#prune(node);
  }

  /** The position is stored before anything has it, so no two runs share one. Also unlists what the target has lost. */
  async #takePosition(node: string): Promise<Position> {
    const { work } = this;
    const state = await assertOwner(work, node);
    this.#ownedMs = work.clock.monotonic();
    await this.#assertWanted();
    const head = advanceHead(policyOf(work.views).status?.head, state, this.#tag);
    const stored = new Set(state.snapshots);
    await updatePolicy(work, ({ snapshots }) => ({
      head,
      snapshots: snapshots?.filter((one) => stored.has(shortId(one))),
    }));
    return head.position;
  }

  async #prune(node: string): Promise<void> {
    const { work } = this;
    await refresh(work.views);
    // Another owner may need what has expired here.
    this.#ownedMs = -Infinity;
    const forget = async (snapshots: readonly SnapshotTag[]) =>
      work.jobs.run(node, 'forget', { snapshots }, await this.#begin('Removing expired snapshots'));
    await pruneCluster(work, forget).catch(this.#notePruning);
    for (const record of this.#records()) await pruneClaim(work, record, forget).catch(this.#notePruning);
  }

  readonly #notePruning = (error: unknown): void => {
    if (error instanceof SuspendedError) throw error;
    this.#failures.push(`failed to remove expired snapshots: ${causeOf(error)}`);
  };

  #contextAt(position: Position): RunContext {
    return {
      tag: this.#tag,
      targetId: this.#targetId,
      position,
      failures: this.#failures,
      covers: (key) => this.#covers(key),
      isCurrent: (snapshot) => this.#isCurrent(snapshot),
      addSnapshot: (catalog, snapshot) => this.#addSnapshot(catalog, { ...snapshot, position }),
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
    const snapshots = withSnapshot(catalog, added).map((one) => this.#identifyClaim(one, added));
    return retainClaim({ ...catalog, snapshots }, effectiveKeep(policy), policy.status?.snapshots);
  }

  /** Release 0.2.0 recorded no claim's UID, but the path of a repository depends on the claim's volume. */
  #identifyClaim(one: VolumeSnapshot, { repository, claimUid }: VolumeSnapshot): VolumeSnapshot {
    if (one.claimUid !== undefined) return one;
    const [, namespace, name = ''] = repository.split('/');
    const key = keyOf(namespace, name);
    const volume = this.work.views.claims.get(key)?.spec.volumeName ?? '';
    return repositoryOf(key, volume, one.node) === one.repository ? { ...one, claimUid } : one;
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
