/** The logs of simulated containers. They follow from each container's state, so nothing is stored. */
import type { LogRecord, LogRun } from '../../../schemas/logs/log-run.js';
import type { LogSelection, PurgeCount, RunSelector } from '../../../schemas/logs/log-search.js';
import { NewestLines } from '../../../schemas/logs/newest-lines.js';
import type { ContainerState } from '../../../node-agent/containers/container-runtime.js';
import { simulatedLog } from '../../../node-agent/containers/simulated-logs.js';
import { linesOf, TIME_BYTES, timeAt } from '../../../node-agent/log-files/cri-text.js';
import { compileScanner } from './line-scanner.js';
import type { ArchivedRun, LogBatch, LogSearcher, NewestItems, ReadOptions } from './log-archive.js';
import { compileRunSelector, gapItem, lineItem, overlaps } from './select-runs.js';

export interface SimulatedRun {
  readonly run: LogRun;
  readonly state: ContainerState;
}

const STREAM_AND_TAG = Buffer.from(' stdout F');

function textOf({ state }: SimulatedRun): Buffer {
  const log = Buffer.from(simulatedLog(state, { follow: false, previous: false, timestamps: true }, 0));
  const parts = [...linesOf(log)].map((line) => [
    line.subarray(0, TIME_BYTES),
    STREAM_AND_TAG,
    line.subarray(TIME_BYTES),
  ]);
  return Buffer.concat(parts.flat());
}

export class SimulatedArchive implements Omit<LogSearcher, 'onChange'> {
  /** The offset up to which a run has been purged. */
  readonly #purged = new Map<string, number>();

  constructor(private readonly list: () => readonly SimulatedRun[]) {}

  async catchUp(): Promise<void> {}

  async runs(which?: readonly string[] | RunSelector): Promise<readonly ArchivedRun[]> {
    return this.#select(which).map((found) => {
      const text = textOf(found);
      const lastTime = [...linesOf(text)].map((line) => timeAt(line, 0)).at(-1);
      return { ...found.run, endOffset: text.length, lastTime, isComplete: found.state.state === 'exited' };
    });
  }

  async read(id: string, offset: number, { filter }: ReadOptions = {}): Promise<LogBatch | undefined> {
    const [found] = this.#select([id]);
    return found && this.#read(found, offset, filter);
  }

  async newest(selection: LogSelection, count: number): Promise<NewestItems> {
    const newest = new NewestLines<LogRecord & { readonly run: LogRun }>(count);
    const gaps = this.#select(selection).flatMap((found) => {
      const batch = this.#read(found, 0, selection);
      for (const record of batch.records) newest.add({ ...record, run: found.run });
      return batch.gaps.map((gap) => gapItem(found.run, gap));
    });
    const lines = newest.sorted().map((line) => lineItem(line.run, line));
    return { items: [...gaps, ...lines], isTruncated: count > 0 && newest.cutoff !== undefined };
  }

  async purge(selector: RunSelector): Promise<PurgeCount> {
    const existing = new Set(this.list().map(({ run }) => run.id));
    for (const id of this.#purged.keys()) if (!existing.has(id)) this.#purged.delete(id);
    const counts = this.#select(selector).map((found) => {
      const { records, next } = this.#read(found, 0);
      this.#purged.set(found.run.id, next);
      return records.length;
    });
    return { runs: counts.filter(Boolean).length, lines: counts.reduce((sum, count) => sum + count, 0) };
  }

  #select(which?: readonly string[] | RunSelector): readonly SimulatedRun[] {
    if (which === undefined) return this.list();
    const isSelected = 'source' in which ? compileRunSelector(which) : ({ id }: LogRun) => which.includes(id);
    return this.list().filter(({ run }) => isSelected(run));
  }

  #read(found: SimulatedRun, from: number, filter?: LogSelection): LogBatch {
    const text = textOf(found);
    const start = Math.max(from, this.#purged.get(found.run.id) ?? 0);
    const lost = compileScanner(undefined)(text.subarray(from, start), from);
    const gap = lost[0] && { offset: start, since: lost[0].time, until: lost.at(-1)!.time, lines: lost.length };
    const gaps = gap && overlaps(gap, filter ?? {}) ? [{ ...gap, reason: 'purged' as const }] : [];
    return { records: compileScanner(filter)(text.subarray(start), start), gaps, next: Math.max(from, text.length) };
  }
}
