/** A log archive in memory, with the cursor rules of the real one. */
import type { ArchivedRun, LogBatch, LogReader, ReadOptions } from '../../../features/logs/archive/log-archive.js';
import { type LogGap, type LogRecord, type LogRun, logTimeOf } from '../../../schemas/logs/log-run.js';

interface StoredRun {
  readonly run: LogRun;
  records: LogRecord[];
  dropped?: LogGap;
  endOffset: number;
  isComplete: boolean;
}

/** The time, stream and tag of a line in the CRI format. */
const PREFIX_BYTES = 41;

export class MemoryLogs implements LogReader {
  readonly #runs = new Map<string, StoredRun>();
  readonly #listeners = new Set<(ids: readonly string[]) => void>();

  add(run: Partial<LogRun> & { readonly id: string }): void {
    const defaults = {
      source: 'container',
      namespace: 'default',
      pod: run.id,
      podUid: run.id,
      container: 'app',
      attempt: 0,
    } as const;
    this.#runs.set(run.id, { run: { ...defaults, ...run }, records: [], endOffset: 0, isComplete: false });
  }

  append(id: string, texts: readonly string[], atMs: number): void {
    const stored = this.#runs.get(id)!;
    for (const text of texts) {
      stored.records.push({ offset: stored.endOffset, time: logTimeOf(atMs), stream: 'stdout', text });
      stored.endOffset += PREFIX_BYTES + text.length;
    }
    for (const listener of this.#listeners) listener([id]);
  }

  /** Drops the run's records, as the archive's budget does. Returns their texts. */
  drop(id: string): string[] {
    const stored = this.#runs.get(id)!;
    const { records, endOffset: offset } = stored;
    if (records.length === 0) return [];
    stored.dropped = { offset, reason: 'budget', since: records[0]!.time, until: records.at(-1)!.time };
    stored.records = [];
    return records.map(({ text }) => text);
  }

  async runs(which?: Parameters<LogReader['runs']>[0]): Promise<readonly ArchivedRun[]> {
    const found = [...this.#runs.values()].filter(({ run }) => !Array.isArray(which) || which.includes(run.id));
    return found.map(({ run, endOffset, isComplete, records, dropped }) => ({
      ...run,
      endOffset,
      isComplete,
      lastTime: records.at(-1)?.time ?? dropped?.until,
    }));
  }

  async read(id: string, from: number, { bytesMax = 1 << 20 }: ReadOptions = {}): Promise<LogBatch | undefined> {
    const stored = this.#runs.get(id);
    if (!stored) return undefined;
    const { records, dropped, endOffset } = stored;
    const indexOf = (offset: number): number => {
      let [low, high] = [0, records.length];
      while (low < high) {
        const middle = (low + high) >> 1;
        if (records[middle]!.offset < offset) low = middle + 1;
        else high = middle;
      }
      return low;
    };
    const first = indexOf(from);
    const end = Math.max(first + 1, indexOf((records[first]?.offset ?? 0) + bytesMax));
    const gaps = dropped && from < dropped.offset ? [dropped] : [];
    return { records: records.slice(first, end), gaps, next: records[end]?.offset ?? endOffset };
  }

  onChange(listener: (ids: readonly string[]) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}
