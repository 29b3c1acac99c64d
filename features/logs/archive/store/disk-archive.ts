/** The log archive in a directory. Its file operations are synchronous, so it runs in a thread of its own. */
import { existsSync } from 'node:fs';
import type { Clock, Timer } from '../../../../runtime/process/clock.js';
import type { Turn } from '../../../../runtime/process/turn.js';
import type { LogRun } from '../../../../schemas/logs/log-run.js';
import type { LogSelection, PurgeCount, RunSelector } from '../../../../schemas/logs/log-search.js';
import { bufferOf } from '../../../../schemas/meta/buffer-of.js';
import type { LogFile } from '../../../../node-agent/containers/container-runtime.js';
import type { ArchivedRun, ArchiveStats, LogArchive, LogBatch, NewestItems, ReadOptions } from '../log-archive.js';
import { compileRunSelector } from '../select-runs.js';
import { Captures, type CapturesDependencies } from './captures.js';
import { findNewest } from './find-newest.js';
import { readRun } from './read-run.js';
import { type ArchiveLimits, RunCatalog } from './run-catalog.js';
import type { StoredRun } from './stored-run.js';

/** A log of Troupe's own, which is archived once its file exists. */
export interface OwnLog {
  readonly run: LogRun;
  readonly file: LogFile;
}

export interface DiskArchiveOptions extends ArchiveLimits, CapturesDependencies {
  readonly clock: Clock;
  readonly turn: Turn;
  readonly ownLogs?: readonly OwnLog[];
}

/** Docker keeps 90 MB of rotated files, so a container would have to write 180 MB/s for a poll to miss one. */
const POLL_MS = 500;
const SWEEP_MS = 10_000;
/** Lets collectors find the file of a pod that lived only for a moment. */
const COLLECTOR_GRACE_MS = 30_000;
/** Bounds the wait for a run that writes as fast as it is read. */
const DRAIN_ROUNDS_MAX = 200;

export class DiskArchive implements LogArchive {
  readonly #captures: Captures;
  readonly #catalog: RunCatalog;
  readonly #listeners = new Set<(ids: readonly string[]) => void>();
  /** The containers of an earlier agent that this one has not tracked yet. */
  readonly #inherited: Set<StoredRun>;
  #timer: Timer;
  #sweptMs = Number.NEGATIVE_INFINITY;

  constructor(private readonly options: DiskArchiveOptions) {
    this.#captures = new Captures(options);
    this.#catalog = new RunCatalog(options, (stored) => this.#captures.seal(stored));
    const all = [...this.#catalog.runs.values()];
    this.#inherited = new Set(
      all.filter(({ metadata }) => metadata.run.source === 'container' && metadata.releasedMs === undefined),
    );
    for (const stored of all) this.#captures.add(stored);
    this.#timer = options.clock.after(0, () => this.#tick());
  }

  async track(run: LogRun, file: LogFile | undefined): Promise<boolean> {
    const known = this.#catalog.runs.get(run.id);
    const stored = known ?? this.#catalog.create(run, file);
    this.#inherited.delete(stored);
    const before = stored.metadata;
    const namespaceUid = known?.metadata.run.namespaceUid ?? this.#shareNamespaceUid(run);
    const merged = { ...before.run, ...run, namespaceUid };
    const hasCollectorFile = known ? before.hasCollectorFile : run.source === 'container';
    if (before.file?.path !== file?.path) this.#captures.reset(stored);
    try {
      if (!known || JSON.stringify([merged, file]) !== JSON.stringify([before.run, before.file]))
        stored.update({ run: merged, file, hasCollectorFile });
    } finally {
      this.#captures.add(stored);
    }
    return !stored.metadata.isComplete;
  }

  /** The IDs of the incomplete runs that have no file. */
  pushedRuns(): string[] {
    return this.#captures.runs.filter(({ metadata }) => !metadata.file).map(({ id }) => id);
  }

  async resumePush(id: string): Promise<string | undefined> {
    const stored = this.#catalog.runs.get(id);
    if (stored) this.#captures.reset(stored);
    return stored?.lastTime;
  }

  async push(id: string, text: Uint8Array): Promise<void> {
    const stored = this.#catalog.runs.get(id);
    if (stored) this.#captures.push(stored, bufferOf(text));
  }

  async drain(id: string, isLast: boolean): Promise<void> {
    const stored = this.#catalog.runs.get(id);
    if (!stored) return;
    await this.#drain([stored]);
    if (isLast) this.#captures.complete(stored, false);
  }

  async release(id: string): Promise<void> {
    const stored = this.#catalog.runs.get(id);
    if (!stored || stored.metadata.releasedMs !== undefined) return;
    await this.#drain([stored]);
    try {
      this.#captures.complete(stored, true);
    } finally {
      stored.update({ releasedMs: this.options.clock.now(), isComplete: true });
    }
  }

  async retain(ids: readonly string[]): Promise<void> {
    const existing = new Set(ids);
    for (const { id } of this.#inherited) if (!existing.has(id)) await this.release(id);
    this.#inherited.clear();
  }

  async catchUp(): Promise<void> {
    await this.#trackOwnLogs();
    await this.#drain(this.#captures.runs);
  }

  async runs(which?: readonly string[] | RunSelector): Promise<readonly ArchivedRun[]> {
    return this.#select(which).map((stored) => stored.describe());
  }

  async read(id: string, offset: number, options?: ReadOptions): Promise<LogBatch | undefined> {
    const stored = this.#catalog.runs.get(id);
    return stored && readRun(stored, offset, options);
  }

  newest(selection: LogSelection, count: number, timeoutMs: number): Promise<NewestItems> {
    const { clock } = this.options;
    const deadlineMs = clock.monotonic() + timeoutMs;
    return findNewest(this.#select(selection), selection, count, async () => {
      if (clock.monotonic() > deadlineMs) throw new Error('the search did not finish before the deadline');
      await this.#yield();
    });
  }

  async purge(selector: RunSelector): Promise<PurgeCount> {
    await this.catchUp();
    const selected = this.#select(selector).filter(({ firstTime }) => firstTime !== undefined);
    let lines = 0;
    for (const stored of selected) {
      this.#captures.seal(stored);
      lines += stored.drop('purged', stored.segments.length);
      if (stored.open) throw new Error(`failed to purge the newest lines of ${stored.id}; try again`);
      stored.update({}, true);
      if (stored.metadata.hasCollectorFile) this.options.collectorFiles?.empty(stored.metadata.run);
    }
    return { runs: selected.length, lines };
  }

  async shrink(fraction: number): Promise<void> {
    this.#catalog.evict('disk-pressure', this.#catalog.usage.diskBytes * fraction);
  }

  async stats(): Promise<ArchiveStats> {
    const { archivedLines, archivedBytes, droppedLines, gaps, diskBytes } = this.#catalog.usage;
    const { budgetBytes } = this.options;
    return { archivedLines, archivedBytes, droppedLines, gaps, diskBytes, budgetBytes, runs: this.#catalog.runs.size };
  }

  onChange(listener: (ids: readonly string[]) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  async close(): Promise<void> {
    this.#timer.cancel();
    this.#captures.close();
  }

  /** An agent that restarts offline does not know the UID, but the pod's other runs do, or learn it later. */
  #shareNamespaceUid({ id, podUid, namespaceUid }: LogRun): string | undefined {
    if (podUid === '') return undefined;
    const others = [...this.#catalog.runs.values()].filter(
      (other) => other.metadata.run.podUid === podUid && other.id !== id,
    );
    if (namespaceUid === undefined) return others.map(({ metadata }) => metadata.run.namespaceUid).find(Boolean);
    for (const other of others)
      if (!other.metadata.run.namespaceUid) other.update({ run: { ...other.metadata.run, namespaceUid } });
    return namespaceUid;
  }

  #select(which?: readonly string[] | RunSelector): StoredRun[] {
    const { runs } = this.#catalog;
    if (which === undefined) return [...runs.values()];
    if (!('source' in which)) return which.flatMap((id) => runs.get(id) ?? []);
    const isSelected = compileRunSelector(which);
    return [...runs.values()].filter(({ metadata }) => isSelected(metadata.run));
  }

  #yield(): Promise<void> {
    return new Promise((resolve) => this.options.turn.afterThisTurn(resolve));
  }

  async #drain(runs: readonly StoredRun[]): Promise<void> {
    for (let round = 0, behind = this.#poll(runs); behind.length > 0 && round < DRAIN_ROUNDS_MAX; round++) {
      await this.#yield();
      behind = this.#poll(behind);
    }
  }

  /** Returns the runs that have more to read. */
  #poll(runs: readonly StoredRun[]): StoredRun[] {
    const behind = runs.filter((stored) => this.#captures.poll(stored));
    this.#attempt(() => this.#catalog.enforceBudget());
    return behind;
  }

  #tick(): void {
    const { clock } = this.options;
    const isBehind = this.#poll(this.#captures.runs).length > 0;
    this.#timer = clock.after(isBehind ? 0 : POLL_MS, () => this.#tick());
    if (clock.monotonic() - this.#sweptMs >= SWEEP_MS) this.#attempt(() => this.#sweep());
    const { changed } = this.#catalog.usage;
    if (changed.size === 0) return;
    const ids = [...changed];
    changed.clear();
    for (const listener of this.#listeners) listener(ids);
  }

  #sweep(): void {
    const { clock, collectorFiles } = this.options;
    this.#sweptMs = clock.monotonic();
    void this.#trackOwnLogs();
    for (const stored of this.#catalog.runs.values()) {
      const { hasCollectorFile, releasedMs, run } = stored.metadata;
      if (!hasCollectorFile || releasedMs === undefined || clock.now() - releasedMs < COLLECTOR_GRACE_MS) continue;
      this.#attempt(() => collectorFiles?.remove(run));
      stored.update({ hasCollectorFile: false });
    }
    this.#catalog.enforceRetention(clock.now());
  }

  async #trackOwnLogs(): Promise<void> {
    for (const { run, file } of this.options.ownLogs ?? [])
      if (existsSync(file.path))
        await this.track(run, file).catch((error: Error) =>
          this.options.warn('failed to archive a log; will retry', error),
        );
  }

  #attempt(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.options.warn('failed to clean up the log archive; will retry', error as Error);
    }
  }
}
