/** The runs of which one sink has not acknowledged everything. They take turns, so a flood starves no other run. */
import type { Clock } from '../../../runtime/process/clock.js';
import {
  type Backlog,
  batchLimits,
  type LogSource,
  type LogStream,
  type NodeSink,
} from '../../../schemas/log-sinks/log-batch.js';
import { isSelected } from '../../../schemas/log-sinks/log-sink.js';
import { parseTime } from '../../../schemas/meta/time.js';
import type { ArchivedRun, LogReader } from '../archive/log-archive.js';
import { type RunLines, sourceOf, takeLines, boundSource, toVanishedLine } from './run-lines.js';
import type { SinkCursors } from './sink-cursors.js';

/** A smaller share of a batch would decompress the same part of the archive too often. */
const SHARE_BYTES_MIN = 64 * 1024;
/** How often all runs are listed, to delete the cursors of those that are gone. */
const LIST_INTERVAL_MS = 600_000;

/** Bounds the memory during an outage, and their share of a batch. */
const VANISHED_REPORTS_MAX = 32;

interface PendingRun {
  run: ArchivedRun;
  source: LogSource;
  /** The time of the oldest undelivered line, or of when it was noticed if it has not been read yet. */
  sinceMs: number;
}

export interface PendingBatch {
  readonly streams: readonly LogStream[];
  readonly backlog: Backlog;
  /** Whether the batch advances a cursor, even if it has no lines. */
  readonly isProgress: boolean;
  /** Advances the cursors past the batch. */
  acknowledge(): void;
}

export interface PendingRunsDependencies {
  readonly logs: LogReader;
  readonly cursors: SinkCursors;
  readonly clock: Clock;
}

export class PendingRuns {
  /** In the order of their next turns. */
  readonly #pending = new Map<string, PendingRun>();
  readonly #changed = new Set<string>();
  #listedMs = Number.NEGATIVE_INFINITY;
  /** Runs that disappeared with undelivered lines, since the last acknowledged batch. */
  #vanished = 0;
  /** The lines that report the first of them. */
  readonly #vanishedReports: LogStream[] = [];
  /** Every line that was archived before this time has been delivered. */
  #deliveredUntilMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly sink: NodeSink,
    private readonly deps: PendingRunsDependencies,
  ) {}

  get isEmpty(): boolean {
    return this.#pending.size === 0 && this.#changed.size === 0;
  }

  markChanged(ids: readonly string[]): void {
    for (const id of ids) this.#changed.add(id);
  }

  /** Reads about `bytesMax` of undelivered text, each run's oldest first. Rejects if the archive cannot be listed. */
  async read(bytesMax: number): Promise<PendingBatch> {
    const startedMs = this.deps.clock.now();
    await this.#refresh();
    const shareBytes = Math.max(SHARE_BYTES_MIN, Math.ceil(bytesMax / this.#pending.size));
    const taken = new Map<string, RunLines>();
    const streams: LogStream[] = [];
    let [bytes, lineCount] = [0, 0];
    for (const [id, pending] of [...this.#pending].slice(0, batchLimits.streamsMax - VANISHED_REPORTS_MAX)) {
      const linesMax = batchLimits.linesMax - VANISHED_REPORTS_MAX - lineCount - 1; // A gap adds a line.
      if (bytes >= bytesMax || linesMax < 1) break;
      const part = await this.#readRun(pending, Math.min(shareBytes, bytesMax - bytes), linesMax);
      if (!part) continue;
      taken.set(id, part);
      if (part.lines.length === 0) continue;
      const source = boundSource(pending.source);
      streams.push({ source, lines: part.lines });
      bytes += part.bytes + JSON.stringify(source).length;
      lineCount += part.lines.length;
    }
    const backlog = this.#backlogOf(taken);
    const [vanished, reports] = [this.#vanished, this.#vanishedReports.length];
    streams.push(...this.#vanishedReports);
    const acknowledge = () => {
      this.#vanished -= vanished;
      this.#vanishedReports.splice(0, reports);
      for (const [id, part] of taken) this.#advance(id, part);
      if (this.#pending.size === 0) this.#deliveredUntilMs = startedMs;
    };
    return { streams, backlog, isProgress: backlog.batchBytes > 0, acknowledge };
  }

  async #refresh(): Promise<void> {
    const { logs, cursors, clock } = this.deps;
    const isAll = clock.monotonic() - this.#listedMs >= LIST_INTERVAL_MS;
    const ids = [...this.#changed];
    if (!isAll && ids.length === 0) return;
    this.#changed.clear();
    const runs = await logs.runs(isAll ? undefined : ids).catch((error: unknown) => {
      this.markChanged(ids);
      throw error;
    });
    for (const run of runs) this.#consider(run);
    if (!isAll) return;
    this.#listedMs = clock.monotonic();
    cursors.retainRuns(this.sink.uid, new Set(runs.map(({ id }) => id)));
  }

  #consider(run: ArchivedRun): void {
    // A run without a pod is the gap that stands for deleted runs. This sink lacks nothing if it had received them.
    if (run.source === 'container' && run.pod === '' && parseTime(run.lastTime ?? '') < this.#deliveredUntilMs)
      this.deps.cursors.set(this.sink.uid, run.id, run.endOffset);
    const source = sourceOf(run);
    if (!source || !isSelected(this.sink, source) || this.#cursorOf(run.id) >= run.endOffset)
      return void this.#pending.delete(run.id);
    const sinceMs = this.#pending.get(run.id)?.sinceMs ?? this.deps.clock.now();
    this.#pending.set(run.id, { run, source, sinceMs });
  }

  /** Returns undefined if the run is gone, or cannot be read now. Either way, the next run has its turn. */
  async #readRun(pending: PendingRun, bytesMax: number, linesMax: number): Promise<RunLines | undefined> {
    const { id } = pending.run;
    this.#pending.delete(id);
    this.#pending.set(id, pending);
    const read = await this.deps.logs.read(id, this.#cursorOf(id), { bytesMax }).catch(() => 'unreadable' as const);
    if (read === 'unreadable') return undefined;
    if (!read) {
      this.#pending.delete(id);
      this.#noteVanished(pending);
      return undefined;
    }
    if (read.records[0]) pending.sinceMs = parseTime(read.records[0].time) || pending.sinceMs;
    return takeLines(pending.run, read, { bytesMax, linesMax, nowMs: this.deps.clock.now() });
  }

  #noteVanished({ run, source, sinceMs }: PendingRun): void {
    this.#vanished++;
    if (this.#vanishedReports.length === VANISHED_REPORTS_MAX) return;
    const line = toVanishedLine(run, sinceMs, this.deps.clock.now());
    this.#vanishedReports.push({ source: boundSource({ ...source, labels: undefined }), lines: [line] });
  }

  #backlogOf(taken: ReadonlyMap<string, RunLines>): Backlog {
    const nowMs = this.deps.clock.now();
    let [oldestMs, batchBytes, remainingBytes, gaps] = [nowMs, 0, 0, this.#vanished];
    for (const [id, { run, sinceMs }] of this.#pending) {
      const [cursor, part] = [this.#cursorOf(id), taken.get(id)];
      const next = part?.next ?? cursor;
      oldestMs = Math.min(oldestMs, sinceMs);
      batchBytes += Math.max(0, next - cursor);
      remainingBytes += part?.isHeld ? 0 : Math.max(0, run.endOffset - next);
      gaps += part?.gaps ?? 0;
    }
    return { lagMs: Math.round(nowMs - oldestMs), batchBytes, remainingBytes, gaps };
  }

  #advance(id: string, { next, lines }: RunLines): void {
    const pending = this.#pending.get(id);
    if (next > this.#cursorOf(id)) this.deps.cursors.set(this.sink.uid, id, next);
    if (!pending || next >= pending.run.endOffset) this.#pending.delete(id);
    else if (lines.length > 0) pending.sinceMs = parseTime(lines.at(-1)![1]) || pending.sinceMs;
  }

  #cursorOf(id: string): number {
    return this.deps.cursors.get(this.sink.uid, id);
  }
}
