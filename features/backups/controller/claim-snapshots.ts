/** The part of a BackupRun that takes the claims' snapshots. After an interruption, it continues with the missing ones. */
import { detailsOf } from '../../../actors/controllers/storage/claim-note.js';
import { Limiter } from '../../../runtime/process/limiter.js';
import type { Position } from '../../../schemas/backups/backup-policy.js';
import type { VolumeBackupStatus, VolumeSnapshot } from '../../../schemas/backups/volume-backup.js';
import { directoryOfVolume } from '../../../schemas/kinds/storage/directory-volumes.js';
import type { SnapshotResult } from '../../../schemas/messages/backup-jobs.js';
import type { ObjectKey } from '../../../schemas/meta/object.js';
import { BackupError, causeOf } from './backup-error.js';
import { accessFor, policyOf } from './backup-target.js';
import { type BackupWork, isReady } from './backup-views.js';
import { updateRecord } from './catalogs.js';
import { type CoveredClaim, coverageOf, groupClaims } from './claim-coverage.js';
import { checkSnapshot, type ReportProgress } from './node-jobs.js';
import { addExpired } from './retention.js';

/** What the snapshots need from their BackupRun. */
export interface RunContext {
  /** The run's UID. */
  readonly tag: string;
  readonly targetId: string;
  readonly position: Position;
  /** Each line fails the run. */
  readonly failures: string[];
  covers(key: ObjectKey): boolean;
  /** Whether this run, or the one that it repeats, made the snapshot. */
  isCurrent(snapshot: VolumeSnapshot): boolean;
  /** Returns the catalog with the snapshot, and with the retention applied. */
  addSnapshot(catalog: VolumeBackupStatus, snapshot: VolumeSnapshot): VolumeBackupStatus;
  /** Shows the step in the run's status. Throws BackupError if the run must stop, as does `assertWanted`. */
  begin(step: string): Promise<ReportProgress>;
  assertWanted(): Promise<void>;
  now(): string;
}

/** Bounds the load on the target. Each node backs up one group at a time. */
const NODES_AT_ONCE = 8;

export class ClaimSnapshots {
  readonly #counts = { BackedUp: 0, Failed: 0, Skipped: 0, NotCovered: 0 };

  constructor(
    private readonly work: BackupWork,
    private readonly run: RunContext,
  ) {}

  /** The message of a complete run. */
  get summary(): string {
    const { BackedUp, Skipped, NotCovered } = this.#counts;
    return `Claims: ${BackedUp} backed up, ${Skipped} skipped, ${NotCovered} not covered`;
  }

  async take(): Promise<void> {
    const { views } = this.work;
    for (const key of views.claims.unreadable?.keys() ?? [])
      if (this.run.covers(key)) this.run.failures.push(`claim ${key} is unreadable`);
    const covered: CoveredClaim[] = [];
    for (const [key, claim] of [...views.claims.all()].filter(([one]) => this.run.covers(one))) {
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
    if (result !== 'BackedUp' || last?.repository !== repository || last.targetId !== this.run.targetId) return false;
    return this.run.isCurrent(last);
  }

  async #backUpGroup(group: readonly CoveredClaim[], total: number): Promise<void> {
    const { views } = this.work;
    const report = await this.run.begin(`Backing up ${group[0]!.key} (${this.#counts.BackedUp} of ${total} done)`);
    const time = this.run.now();
    const results = await this.#takeSnapshots(group, report).catch(causeOf);
    await this.run.assertWanted();
    for (const [i, { key, claimUid, volume, repository, method, node }] of group.entries()) {
      const tag = { targetId: this.run.targetId, repository, tag: this.run.tag };
      if (typeof results !== 'string') {
        const snapshot = { ...tag, ...results[i]!, time, method, node, claimUid };
        await this.#record(key, { result: 'BackedUp', claimUid, claim: detailsOf(volume) }, (catalog) =>
          this.run.addSnapshot(catalog, snapshot),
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
    const results = await jobs.run(node, 'snapshot', { volumes, tag: this.run.tag, pauseLimitMs }, report);
    return group.map((_, i) => checkSnapshot(results?.[i]));
  }

  async #record(
    key: ObjectKey,
    outcome: VolumeBackupStatus & Required<Pick<VolumeBackupStatus, 'result'>>,
    change?: (status: VolumeBackupStatus) => VolumeBackupStatus,
  ): Promise<void> {
    const common = { message: undefined, time: this.run.now(), backupUid: this.run.tag };
    const refusal = await updateRecord(this.work, key, (status) => ({
      ...common,
      ...outcome,
      ...change?.(status),
    })).catch(causeOf);
    this.#counts[outcome.result]++;
    if (refusal || outcome.result === 'Failed')
      this.run.failures.push(`failed to back up ${key}: ${refusal ?? outcome.message}`);
  }
}
