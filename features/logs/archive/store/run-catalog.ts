/** The runs in an archive's directory, and the limits on their size, age and number. */
import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { type GapReason, type LogRun, logTimeOf } from '../../../../schemas/logs/log-run.js';
import { earlier, later } from '../../../../node-agent/log-files/cri-text.js';
import type { LogFile } from '../../../../node-agent/containers/container-runtime.js';
import { ArchiveUsage } from './archive-usage.js';
import { evictionOrder, runsToForget } from './eviction.js';
import { type RunContext, type RunMetadata, StoredRun } from './stored-run.js';

export interface ArchiveLimits {
  readonly directory: string;
  readonly budgetBytes: number;
  readonly retentionMs: number;
}

/** Each run's metadata stays in memory. */
const RUNS_MAX = 10_000;
/** A run takes two blocks of the disk however little it logs. They may fill half of the budget. */
const BUDGET_BYTES_PER_RUN = 16 * 1024;
const SEGMENT_BYTES_MAX = 4 * 1024 ** 2;
/** Deleting a little more than necessary saves ranking all runs after every write. */
const HEADROOM = 0.98;

export class RunCatalog {
  readonly runs = new Map<string, StoredRun>();
  readonly usage = new ArchiveUsage();
  readonly #context: RunContext;

  /** `seal` compresses a run's open records, if that is possible now. */
  constructor(
    private readonly limits: ArchiveLimits,
    private readonly seal: (stored: StoredRun) => void,
  ) {
    const { directory, budgetBytes, retentionMs } = limits;
    const segmentBytes = Math.min(SEGMENT_BYTES_MAX, budgetBytes / 64);
    this.#context = { directory, usage: this.usage, segmentBytes, segmentMs: retentionMs / 8 };
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    for (const [id, names] of Map.groupBy(readdirSync(directory), (name) => name.split('.')[0]!)) this.#load(id, names);
  }

  create(run: LogRun, file?: LogFile): StoredRun {
    if (!/^[\w-]+$/.test(run.id)) throw new Error(`cannot archive the log of ${JSON.stringify(run.id)}: invalid ID`);
    const stored = new StoredRun(this.#context, { run, file, sealedOffset: 0, gaps: [] });
    this.runs.set(run.id, stored);
    return stored;
  }

  enforceBudget(): void {
    const { budgetBytes } = this.limits;
    const runsMax = Math.min(RUNS_MAX, budgetBytes / BUDGET_BYTES_PER_RUN);
    if (this.runs.size > runsMax) {
      const removable = [...this.runs.values()].filter(
        (stored) => isRemovable(stored) && stored.metadata.run.pod !== '',
      );
      for (const stored of runsToForget(removable, Math.ceil(this.runs.size - runsMax * HEADROOM)))
        this.#forget(stored);
    }
    if (this.usage.diskBytes > budgetBytes) this.evict('budget', budgetBytes * HEADROOM);
  }

  /** Deletes records until the archive takes at most `bytesMax`. */
  evict(reason: GapReason, bytesMax: number): void {
    for (const stored of evictionOrder(this.runs.values())) {
      if (this.usage.diskBytes <= bytesMax) return;
      if (stored.segments.length === 0) this.seal(stored);
      // Compressing the open records may have been enough.
      if (this.usage.diskBytes > bytesMax) stored.drop(reason, 1);
    }
  }

  enforceRetention(nowMs: number): void {
    const cutoffMs = nowMs - this.limits.retentionMs;
    const [cutoff, stale] = [logTimeOf(cutoffMs), logTimeOf(nowMs - this.#context.segmentMs)];
    for (const stored of this.runs.values()) {
      if (stored.open && stored.open.since < stale) this.seal(stored);
      const kept = stored.segments.findIndex(({ frames }) => frames.at(-1)!.until >= cutoff);
      stored.drop('retention', kept < 0 ? stored.segments.length : kept);
      const lastTime = stored.lastTime ?? logTimeOf(stored.metadata.releasedMs ?? nowMs);
      if (isRemovable(stored) && lastTime < cutoff) this.#remove(stored);
    }
  }

  #remove(stored: StoredRun): void {
    stored.remove();
    this.runs.delete(stored.id);
  }

  /** Replaces a run with a gap in a run that stands for all forgotten pods of its namespace. */
  #forget(stored: StoredRun): void {
    stored.drop('budget', stored.segments.length);
    this.#remove(stored);
    const { run, dropped } = stored.metadata;
    if (!dropped) return;
    const { namespace, namespaceUid } = run;
    const id = `forgotten-${namespaceUid ?? namespace}`;
    const all =
      this.runs.get(id) ??
      this.create({ id, source: 'container', namespace, namespaceUid, pod: '', podUid: '', container: '', attempt: 0 });
    const before = all.metadata.dropped ?? { ...dropped, lines: 0 };
    const [since, until] = [earlier(before.since, dropped.since), later(before.until, dropped.until)];
    const lines = (before.lines ?? 0) + (dropped.lines ?? 0);
    all.lastTime = until;
    all.update({
      dropped: { offset: ++all.sealedOffset, reason: 'budget', since, until, lines },
      isComplete: true,
      releasedMs: 0,
    });
  }

  /** Files without readable metadata are deleted: nobody could be authorized to read them. */
  #load(id: string, names: readonly string[]): void {
    const { directory } = this.limits;
    const metadata = readMetadata(path.join(directory, `${id}.json`));
    const suffixes = metadata
      ? names.map((name) => name.slice(id.length + 1)).filter((suffix) => /^\d+\.(zst|open)$/.test(suffix))
      : [];
    const kept = metadata ? ['json', ...suffixes].map((suffix) => `${id}.${suffix}`) : [];
    for (const name of names)
      if (!kept.includes(name)) rmSync(path.join(directory, name), { force: true, recursive: true });
    if (!metadata) return void (names.includes(`${id}.json`) && this.usage.countLoss('damaged', undefined));
    const stored = new StoredRun(this.#context, metadata);
    stored.recover(suffixes);
    this.runs.set(id, stored);
  }
}

/** While its container exists, a run's metadata keeps the log from being archived again. */
const isRemovable = ({ metadata }: StoredRun): boolean =>
  metadata.releasedMs !== undefined && !metadata.hasCollectorFile;

function readMetadata(file: string): RunMetadata | undefined {
  try {
    const metadata = JSON.parse(readFileSync(file, 'utf8')) as RunMetadata;
    return `${metadata.run.id}.json` === path.basename(file) && Array.isArray(metadata.gaps) ? metadata : undefined;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === undefined || code === 'ENOENT' || code === 'EISDIR') return undefined;
    throw error;
  }
}
