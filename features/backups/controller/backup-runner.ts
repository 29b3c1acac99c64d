/** Performs one BackupRun. After an interruption, it continues with the claims that it has not backed up. */
import { unlessGone } from '../../../actors/controllers/write-errors.js';
import { BACKUP_TYPE, type Backup, type BackupStatus, hasEnded } from '../../../schemas/backups/backup.js';
import type { SnapshotTag } from '../../../schemas/backups/backup-policy.js';
import { keyOfObject, type ObjectKey, splitKey } from '../../../schemas/meta/object.js';
import { formatTime, parseTime } from '../../../schemas/meta/time.js';
import { CLUSTER_REPOSITORY } from '../restic/repository-access.js';
import { BackupError, causeOf } from './backup-error.js';
import { assertMayWrite, policyOf } from './backup-target.js';
import { type BackupWork, itemsOf, refresh } from './backup-views.js';
import { pruneClaim, pruneCluster, updatePolicy } from './catalogs.js';
import { ClaimSnapshots, type RunContext } from './claim-snapshots.js';
import { checkSnapshot, type ReportProgress } from './node-jobs.js';
import { addSnapshot } from './retention.js';

const PROGRESS_GAP_MS = 1_000;

export class BackupRunner {
  readonly #failures: string[] = [];
  readonly #tag: string;
  #targetId = '';
  #summary = '';
  #reportedMs = -Infinity;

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
    await this.#backUp().catch((error) => this.#failures.unshift(causeOf(error)));
    const [first, ...others] = this.#failures;
    const failure = first === undefined ? undefined : first + (others.length > 0 ? ` (and ${others.length} more)` : '');
    const time = this.#now();
    if (spec.allNamespaces)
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
    const records = () => itemsOf(views.records).filter((record) => this.#covers(keyOfObject(record)));
    const expired = records().flatMap(({ status }) => status?.expired ?? []);
    const repositories = [...new Set(expired.map(({ repository }) => repository))];
    await jobs.run(node, 'checkTarget', { repositories }, this.#progress('Checking the target'));
    const claims = new ClaimSnapshots(work, this.#context());
    await claims.take();
    this.#summary = claims.summary;
    await this.#saveCluster(node);
    await refresh(views);
    const step = 'Removing expired snapshots';
    const forget = async (snapshots: readonly SnapshotTag[]) =>
      jobs.run(node, 'forget', { snapshots }, await this.#begin(step));
    const note = (error: unknown) => this.#failures.push(`failed to remove expired snapshots: ${causeOf(error)}`);
    await pruneCluster(work, forget).catch(note);
    for (const record of records()) await pruneClaim(work, record, forget).catch(note);
  }

  #context(): RunContext {
    const { missingSince } = this.backup.spec;
    return {
      tag: this.#tag,
      targetId: this.#targetId,
      failures: this.#failures,
      covers: (key) => this.#covers(key),
      isCurrent: ({ tag, time }) =>
        tag === this.#tag || (missingSince !== undefined && parseTime(time) >= parseTime(missingSince)),
      addSnapshot: (catalog, snapshot) => {
        const { spec, status } = policyOf(this.work.views);
        return addSnapshot(catalog, snapshot, spec.keep, status?.snapshots);
      },
      begin: (step) => this.#begin(step),
      assertWanted: () => this.#assertWanted(),
      now: () => this.#now(),
    };
  }

  async #saveCluster(node: string): Promise<void> {
    const report = await this.#begin("Backing up the cluster's objects and keys");
    const request = { tag: this.#tag, time: this.#now() };
    const result = checkSnapshot(await this.work.jobs.run(node, 'saveCluster', request, report));
    await this.#assertWanted();
    const snapshot = { ...request, ...result, targetId: this.#targetId, repository: CLUSTER_REPOSITORY };
    await updatePolicy(this.work, (catalog) => addSnapshot(catalog, snapshot, policyOf(this.work.views).spec.keep));
  }

  async #begin(step: string): Promise<ReportProgress> {
    await this.#assertWanted();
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

  #covers(claim: ObjectKey): boolean {
    return this.backup.spec.allNamespaces === true || splitKey(claim).namespace === this.backup.metadata.namespace;
  }

  #now(): string {
    return formatTime(this.work.clock.now());
  }
}
