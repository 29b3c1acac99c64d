/** Performs one BackupRun. After an interruption, it continues with the claims that it has not backed up. */
import { detailsOf } from '../../../actors/controllers/storage/claim-note.js';
import { unlessGone } from '../../../actors/controllers/write-errors.js';
import { Limiter } from '../../../runtime/process/limiter.js';
import { BACKUP_TYPE, type Backup, type BackupStatus, hasEnded } from '../../../schemas/backups/backup.js';
import type { SnapshotTag } from '../../../schemas/backups/backup-policy.js';
import type { VolumeBackupStatus } from '../../../schemas/backups/volume-backup.js';
import { directoryOfVolume } from '../../../schemas/kinds/storage/directory-volumes.js';
import type { SnapshotResult } from '../../../schemas/messages/backup-jobs.js';
import { keyOfObject, type ObjectKey, splitKey } from '../../../schemas/meta/object.js';
import { formatTime, parseTime } from '../../../schemas/meta/time.js';
import { CLUSTER_REPOSITORY } from '../restic/repository-access.js';
import { BackupError, causeOf } from './backup-error.js';
import { accessFor, assertMayWrite, policyOf } from './backup-target.js';
import { type BackupWork, isReady, itemsOf, refresh } from './backup-views.js';
import { pruneClaim, pruneCluster, updatePolicy, updateRecord } from './catalogs.js';
import { type CoveredClaim, coverageOf, groupClaims } from './claim-coverage.js';
import { checkSnapshot, type ReportProgress } from './node-jobs.js';
import { addExpired, addSnapshot } from './retention.js';

/** Bounds the load on the target. Each node backs up one group at a time. */
const NODES_AT_ONCE = 8;
const PROGRESS_GAP_MS = 1_000;

export class BackupRunner {
  readonly #failures: string[] = [];
  readonly #counts = { BackedUp: 0, Failed: 0, Skipped: 0, NotCovered: 0 };
  readonly #tag: string;
  #targetId = '';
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
    const { BackedUp, Skipped, NotCovered } = this.#counts;
    const failure = first === undefined ? undefined : first + (others.length > 0 ? ` (and ${others.length} more)` : '');
    const time = this.#now();
    if (spec.allNamespaces)
      await updatePolicy(this.work, () =>
        failure === undefined ? { failure, lastSuccessTime: startTime } : { failure: { time, message: failure } },
      );
    const message = failure ?? `Claims: ${BackedUp} backed up, ${Skipped} skipped, ${NotCovered} not covered`;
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
    await this.#backUpClaims();
    await this.#saveCluster(node);
    await refresh(views);
    const step = 'Removing expired snapshots';
    const forget = async (snapshots: readonly SnapshotTag[]) =>
      jobs.run(node, 'forget', { snapshots }, await this.#begin(step));
    const note = (error: unknown) => this.#failures.push(`failed to remove expired snapshots: ${causeOf(error)}`);
    await pruneCluster(work, forget).catch(note);
    for (const record of records()) await pruneClaim(work, record, forget).catch(note);
  }

  async #backUpClaims(): Promise<void> {
    const { views } = this.work;
    for (const key of views.claims.unreadable?.keys() ?? [])
      if (this.#covers(key)) this.#failures.push(`claim ${key} is unreadable`);
    const covered: CoveredClaim[] = [];
    for (const [key, claim] of [...views.claims.all()].filter(([one]) => this.#covers(one))) {
      const found = coverageOf(views, claim);
      if ('method' in found) covered.push(found);
      else await this.#record(key, { ...found, claimUid: claim.metadata.uid });
    }
    const limiter = new Limiter(NODES_AT_ONCE);
    const backUpNode = async (claims: readonly CoveredClaim[]) => {
      for (const group of groupClaims(views, claims))
        if (group.every((claim) => this.#isBackedUp(claim))) this.#counts.BackedUp += group.length;
        else await this.#backUpGroup(group, covered.length);
    };
    const byNode = [...Map.groupBy(covered, ({ node }) => node).values()];
    // All must have settled before a retry begins.
    for (const outcome of await Promise.allSettled(byNode.map((claims) => limiter.run(() => backUpNode(claims)))))
      if (outcome.status === 'rejected') throw outcome.reason;
  }

  #isBackedUp({ key, repository }: CoveredClaim): boolean {
    const { snapshots, result } = this.work.views.records.get(key)?.status ?? {};
    const last = snapshots?.at(-1);
    if (result !== 'BackedUp' || last?.repository !== repository || last.targetId !== this.#targetId) return false;
    const { missingSince } = this.backup.spec;
    return last.tag === this.#tag || (missingSince !== undefined && parseTime(last.time) >= parseTime(missingSince));
  }

  async #backUpGroup(group: readonly CoveredClaim[], total: number): Promise<void> {
    const { views } = this.work;
    const report = await this.#begin(`Backing up ${group[0]!.key} (${this.#counts.BackedUp} of ${total} done)`);
    const time = this.#now();
    const results = await this.#takeSnapshots(group, report).catch(causeOf);
    await this.#assertWanted();
    const { spec, status } = policyOf(views);
    for (const [i, { key, claimUid, volume, repository, method, node }] of group.entries()) {
      const tag = { targetId: this.#targetId, repository, tag: this.#tag };
      if (typeof results !== 'string') {
        const snapshot = { ...tag, ...results[i]!, time, method, node };
        await this.#record(key, { result: 'BackedUp', claimUid, claim: detailsOf(volume) }, (catalog) =>
          addSnapshot(catalog, snapshot, spec.keep, status?.snapshots),
        );
      } else if (views.claims.get(key)?.metadata.uid === claimUid)
        await this.#record(key, { result: 'Failed', message: results, claimUid }, (catalog) => ({
          expired: addExpired(catalog, isReady(views.nodes.get(node)) ? [tag] : []),
        }));
    }
  }

  async #takeSnapshots(group: readonly CoveredClaim[], report: ReportProgress): Promise<SnapshotResult[]> {
    const { views, jobs } = this.work;
    const { node } = group[0]!;
    if (!isReady(views.nodes.get(node))) throw new BackupError(`node ${node} is not ready`);
    const volumes = await Promise.all(
      group.map(async ({ volume, method, repository }) => {
        const { nodes: _, ...directory } = directoryOfVolume(volume)!;
        return { ...directory, method, access: await accessFor(this.work, node, repository) };
      }),
    );
    const pauseLimitMs = policyOf(views).spec.pauseLimitSeconds * 1_000;
    const results = await jobs.run(node, 'snapshot', { volumes, tag: this.#tag, pauseLimitMs }, report);
    return group.map((_, i) => checkSnapshot(results?.[i]));
  }

  async #saveCluster(node: string): Promise<void> {
    const report = await this.#begin("Backing up the cluster's objects and keys");
    const request = { tag: this.#tag, time: this.#now() };
    const result = checkSnapshot(await this.work.jobs.run(node, 'saveCluster', request, report));
    await this.#assertWanted();
    const snapshot = { ...request, ...result, targetId: this.#targetId, repository: CLUSTER_REPOSITORY };
    await updatePolicy(this.work, (catalog) => addSnapshot(catalog, snapshot, policyOf(this.work.views).spec.keep));
  }

  async #record(
    key: ObjectKey,
    outcome: VolumeBackupStatus & Required<Pick<VolumeBackupStatus, 'result'>>,
    change?: (status: VolumeBackupStatus) => VolumeBackupStatus,
  ): Promise<void> {
    const common = { message: undefined, time: this.#now(), backupUid: this.#tag };
    const refusal = await updateRecord(this.work, key, (status) => ({
      ...common,
      ...outcome,
      ...change?.(status),
    })).catch(causeOf);
    this.#counts[outcome.result]++;
    if (refusal || outcome.result === 'Failed')
      this.#failures.push(`failed to back up ${key}: ${refusal ?? outcome.message}`);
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
