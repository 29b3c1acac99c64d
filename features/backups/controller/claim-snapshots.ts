/** The part of a BackupRun that takes the snapshots of claims and host paths. A repetition takes the missing ones. */
import { detailsOf } from '../../../actors/controllers/storage/claim-note.js';
import { Limiter } from '../../../runtime/process/limiter.js';
import { nodesAtOnceOf, type Position } from '../../../schemas/backups/backup-policy.js';
import type { VolumeBackupStatus, VolumeSnapshot } from '../../../schemas/backups/volume-backup.js';
import { directoryOfVolume } from '../../../schemas/kinds/storage/directory-volumes.js';
import type { HostPathState, SnapshotResult } from '../../../schemas/messages/backup-jobs.js';
import type { VolumeDirectory } from '../../../schemas/messages/node-link.js';
import { keyOf, type ObjectKey, splitKey } from '../../../schemas/meta/object.js';
import { truncate } from '../../../schemas/text/truncate.js';
import { volumeLabels } from '../target/volume-repository.js';
import { BackupError, causeOf } from './backup-error.js';
import { accessFor, policyOf, readAccess } from './backup-target.js';
import { type BackupWork, isReady } from './backup-views.js';
import { updateRecord } from './catalogs.js';
import { type CoveredData, coverageOf, groupClaims, hasReservedName } from './claim-coverage.js';
import { checkSnapshot, type ReportProgress } from './node-jobs.js';
import { addExpired, isSameTag } from './retention.js';
import { coverageOfHostPath, readInventory } from './run-inventory.js';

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

type Outcome = VolumeBackupStatus & Required<Pick<VolumeBackupStatus, 'result'>>;

/** Bounds what a node can write to a VolumeBackup. */
const MESSAGE_CHARACTERS_MAX = 500;

const EMPTIED = 'it had data, but is empty now: mount its disk, or create any file in it if it may be empty';

export class ClaimSnapshots {
  readonly #counts = { BackedUp: 0, Failed: 0, Skipped: 0, NotCovered: 0 };
  #hasOnlyClaims = true;

  constructor(
    private readonly work: BackupWork,
    private readonly run: RunContext,
  ) {}

  /** The message of a complete run. */
  get summary(): string {
    const { BackedUp, Skipped, NotCovered } = this.#counts;
    return `Claims${this.#hasOnlyClaims ? '' : ' and other data'}: ${BackedUp} backed up, ${Skipped} skipped, ${NotCovered} not covered`;
  }

  async take(): Promise<void> {
    const { views } = this.work;
    const covered = [...(await this.#selectClaims()), ...(await this.#selectHostPaths())];
    // Bounds the load on the target. Each node backs up one group at a time.
    const limiter = new Limiter(nodesAtOnceOf(policyOf(views).spec));
    const backUpNode = async (all: readonly CoveredData[]) => {
      for (const group of groupClaims(views, await this.#withoutUnreadable(all)))
        if (group.every((claim) => this.#isBackedUp(claim))) this.#counts.BackedUp += group.length;
        else await this.#backUpGroup(group, covered.length);
    };
    const byNode = [...Map.groupBy(covered, ({ node }) => node).values()];
    // All must have settled before a retry begins.
    for (const outcome of await Promise.allSettled(byNode.map((claims) => limiter.run(() => backUpNode(claims)))))
      if (outcome.status === 'rejected') throw outcome.reason;
  }

  async #selectClaims(): Promise<CoveredData[]> {
    const { views } = this.work;
    for (const key of views.claims.unreadable?.keys() ?? [])
      if (this.run.covers(key)) this.run.failures.push(`claim ${key} is unreadable`);
    const covered: CoveredData[] = [];
    for (const [key, claim] of [...views.claims.all()].filter(([one]) => this.run.covers(one))) {
      const found = coverageOf(views, claim);
      if (hasReservedName(claim)) this.#counts.NotCovered++;
      else if ('method' in found) covered.push(found);
      else await this.#record(key, { ...found, claimUid: claim.metadata.uid });
    }
    return covered;
  }

  /** Also counts the rest of the inventory. */
  async #selectHostPaths(): Promise<CoveredData[]> {
    const inventory = await readInventory(this.work);
    const covered: CoveredData[] = [];
    for (const item of inventory.items) {
      const key = keyOf(item.namespace, item.record ?? '');
      if (item.state === 'ReadOnly' || !this.run.covers(key)) continue;
      this.#hasOnlyClaims = false;
      const found = item.record ? await coverageOfHostPath(this.work, inventory, item) : undefined;
      if (!found) this.#counts[item.state === 'Accepted' ? 'Skipped' : 'NotCovered']++;
      else if ('method' in found) covered.push(found);
      else await this.#record(key, { claimUid: undefined, ...found, node: item.nodes?.[0] }, item.name);
    }
    return covered;
  }

  /** Records the host paths that their node cannot read, so that each fails without the rest of its group. */
  async #withoutUnreadable(all: readonly CoveredData[]): Promise<CoveredData[]> {
    const { views, jobs } = this.work;
    const [{ node }, paths] = [all[0]!, all.flatMap(({ hostPath }) => hostPath ?? [])];
    if (paths.length === 0 || !isReady(views.nodes.get(node))) return [...all];
    const request = { paths, target: policyOf(views).spec.target };
    const states = await jobs.run(node, 'inspectHostPaths', request).catch(causeOf);
    const readable = all.filter(({ hostPath }) => !hostPath);
    for (const [i, data] of all.filter(({ hostPath }) => hostPath).entries()) {
      const omission =
        typeof states === 'string' ? { result: 'Failed' as const, message: states } : this.#explain(data, states?.[i]);
      if (!omission) readable.push(data);
      else await this.#record(data.key, { claimUid: data.claimUid, node, ...omission }, data.hostPath);
    }
    return readable;
  }

  /** Undefined if the path can be read. One that never could is a gap, and fails no run. */
  #explain({ key, claimUid, node }: CoveredData, state: HostPathState | undefined): Outcome | undefined {
    const last = this.work.views.records.get(key)?.status?.snapshots?.findLast((one) => one.claimUid === claimUid);
    const hadData = last !== undefined;
    // Empty snapshots would in time displace those with the data.
    if (state?.kind === 'present')
      return state.isEmpty && last?.bytes ? { result: 'Failed', message: EMPTIED } : undefined;
    if (state?.kind === 'special') return { result: 'Skipped', message: 'it is a socket, a pipe or a device' };
    if (state?.kind === 'refused')
      return {
        result: hadData ? 'Failed' : 'NotCovered',
        message: truncate(String(state.message), MESSAGE_CHARACTERS_MAX),
      };
    if (hadData) return { result: 'Failed', message: `it is missing on node ${node}` };
    // Without a UID, the inventory does not take this for an accepted gap.
    return { result: 'Skipped', message: 'it does not exist yet', claimUid: undefined };
  }

  #isBackedUp({ key, repository }: CoveredData): boolean {
    const { snapshots, result } = this.work.views.records.get(key)?.status ?? {};
    const last = snapshots?.at(-1);
    if (result !== 'BackedUp' || last?.repository !== repository || last.targetId !== this.run.targetId) return false;
    return this.run.isCurrent(last);
  }

  async #backUpGroup(group: readonly CoveredData[], total: number): Promise<void> {
    const [first, claims] = [group[0]!, group.filter(({ volume }) => volume)];
    const step = `Backing up ${first.hostPath ?? first.key} (${this.#counts.BackedUp} of ${total} done)`;
    const report = await this.run.begin(step);
    const time = this.run.now();
    const nodeAddress = this.work.views.nodes.get(first.node)?.address;
    const results = await this.#takeSnapshots(group, time, report).catch(causeOf);
    await this.run.assertWanted();
    if (typeof results !== 'string') {
      for (const [i, data] of group.entries()) await this.#recordSnapshot(data, results[i]!, { time, nodeAddress });
      return;
    }
    // A host path that is too large or too busy must not cost its pod's claims their backup.
    const isMixed = claims.length > 0 && claims.length < group.length;
    for (const data of group) if (!isMixed || data.hostPath) await this.#recordFailure(data, results);
    if (isMixed) await this.#backUpGroup(claims, total);
  }

  #recordSnapshot(
    data: CoveredData,
    result: SnapshotResult,
    taken: Pick<VolumeSnapshot, 'time' | 'nodeAddress'>,
  ): Promise<void> {
    const { key, volume, ...origin } = data;
    const snapshot = { targetId: this.run.targetId, tag: this.run.tag, ...result, ...taken, ...origin };
    const details = volume ? { claim: detailsOf(volume) } : { node: data.node };
    return this.#record(key, { result: 'BackedUp', claimUid: data.claimUid, ...details }, data.hostPath, (catalog) => {
      const next = this.run.addSnapshot(catalog, snapshot);
      return data.replacesDump ? withLastDump(catalog, next) : next;
    });
  }

  async #recordFailure({ key, claimUid, repository, node, hostPath }: CoveredData, message: string): Promise<void> {
    const { views } = this.work;
    if (!hostPath && views.claims.get(key)?.metadata.uid !== claimUid) return;
    const tag = { targetId: this.run.targetId, repository, tag: this.run.tag };
    await this.#record(
      key,
      { result: 'Failed', message, claimUid, ...(hostPath && { node }) },
      hostPath,
      (catalog) => ({
        expired: addExpired(catalog, isReady(views.nodes.get(node)) ? [tag] : []),
      }),
    );
  }

  async #takeSnapshots(group: readonly CoveredData[], time: string, report: ReportProgress): Promise<SnapshotResult[]> {
    const { views, jobs } = this.work;
    const { node } = group[0]!;
    if (!isReady(views.nodes.get(node))) throw new BackupError(`node ${node} is not ready`);
    const { recoveryKey } = await readAccess(this.work);
    const { position } = this.run;
    const volumes = await Promise.all(
      group.map(async (data) => {
        const { repository, method, claimUid } = data;
        const labels = volumeLabels(recoveryKey, repository, { position, time, method, node, claimUid });
        return { ...sourceOf(data), method, labels, access: await accessFor(this.work, node, repository) };
      }),
    );
    const pauseLimitMs = policyOf(views).spec.pauseLimitSeconds * 1_000;
    const results = await jobs.run(node, 'snapshot', { volumes, tag: this.run.tag, pauseLimitMs }, report);
    return group.map((_, i) => checkSnapshot(results?.[i]));
  }

  async #record(
    key: ObjectKey,
    outcome: Outcome,
    hostPath?: string,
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
      this.run.failures.push(`failed to back up ${hostPath ?? key}: ${refusal ?? outcome.message}`);
  }
}

function sourceOf({ key, volume, hostPath }: CoveredData): VolumeDirectory & { readonly hostPath?: string } {
  const { namespace = '', name } = splitKey(key);
  if (!volume) return { volume: name, namespace, claim: name, hostPath };
  const { nodes: _, ...directory } = directoryOfVolume(volume)!;
  return directory;
}

/** Copies of an idle claim's files never make its last dump expire. */
function withLastDump(before: VolumeBackupStatus, after: VolumeBackupStatus): VolumeBackupStatus {
  const { snapshots = [], expired = [] } = after;
  const dump = before.snapshots?.findLast(({ method }) => method === 'Command');
  if (!dump || snapshots.includes(dump)) return after;
  const older = new Set(before.snapshots!.slice(0, before.snapshots!.indexOf(dump)));
  const index = snapshots.findLastIndex((one) => older.has(one)) + 1;
  return { snapshots: snapshots.toSpliced(index, 0, dump), expired: expired.filter((one) => !isSameTag(one, dump)) };
}
