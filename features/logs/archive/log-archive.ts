/** The ports of a node's log archive. Log sinks need only `LogReader`. */
import type { GapReason, LogGap, LogRecord, LogRun } from '../../../schemas/logs/log-run.js';
import type { LogSelection, NodeSearchItem, PurgeCount, RunSelector } from '../../../schemas/logs/log-search.js';
import type { LogFile } from '../../../node-agent/containers/container-runtime.js';

export interface ArchivedRun extends LogRun {
  /** The offset after the last record. A reader whose cursor has reached it has read everything so far. */
  readonly endOffset: number;
  /** The time of the newest record or gap. */
  readonly lastTime?: string | undefined;
  /** No more records will be added. */
  readonly isComplete: boolean;
}

export interface LogBatch {
  /** Oldest first. */
  readonly records: readonly LogRecord[];
  /** The losses between the requested offset and `next`. */
  readonly gaps: readonly LogGap[];
  /** The cursor for the next read. Equal to the requested offset if there is nothing new. */
  readonly next: number;
}

export interface ReadOptions {
  /** Bounds the text that is read, except that a batch always has room for one record. At most about 1 MiB is read. */
  readonly bytesMax?: number;
  /** Returns only the matching records. A batch may then be empty although `next` has advanced. */
  readonly filter?: LogSelection;
}

export interface LogReader {
  /** Lists all runs, or those with the given IDs that still exist. A run disappears when its retention has passed. */
  runs(which?: readonly string[] | RunSelector): Promise<readonly ArchivedRun[]>;
  /**
   * Reads from a cursor, which is 0, a record's offset, or the `next` of an earlier batch. Cursors stay valid across
   * restarts. Returns undefined if the run does not exist.
   */
  read(id: string, offset: number, options?: ReadOptions): Promise<LogBatch | undefined>;
  /**
   * Reports the runs that have new records or have become complete, a few times per second at most. The listener must
   * not throw. Returns a function that unsubscribes.
   */
  onChange(listener: (ids: readonly string[]) => void): () => void;
}

export interface NewestItems {
  /** Gaps, then lines from oldest to newest. */
  readonly items: readonly NodeSearchItem[];
  readonly isTruncated: boolean;
}

/** What a search needs beyond reading. */
export interface LogSearcher extends LogReader {
  /** Resolves when everything that was logged before the call can be read. */
  catchUp(): Promise<void>;
  /** Returns the newest `count` matching lines. Rejects after `timeoutMs`. */
  newest(selection: LogSelection, count: number, timeoutMs: number): Promise<NewestItems>;
  /** Deletes the records that the selected runs have so far. Idempotent. */
  purge(selector: RunSelector): Promise<PurgeCount>;
}

/** Counted since the agent started. */
export interface ArchiveStats {
  readonly archivedLines: number;
  /** Before compression. */
  readonly archivedBytes: number;
  /** Losses whose size is unknown count only as gaps. */
  readonly droppedLines: Readonly<Partial<Record<GapReason, number>>>;
  readonly gaps: Readonly<Partial<Record<GapReason, number>>>;
  readonly diskBytes: number;
  readonly budgetBytes: number;
  readonly runs: number;
}

/** The archive on a node's disk. All methods are idempotent. */
export interface LogArchive extends LogSearcher {
  /**
   * Adds a run or updates its metadata. The archive reads `file`; without one, the caller must `push` the records.
   * Resolves with false if the run is complete.
   */
  track(run: LogRun, file: LogFile | undefined): Promise<boolean>;
  /** Starts or resumes pushing, and returns the time of the run's last record, from which to push again. */
  resumePush(id: string): Promise<string | undefined>;
  /** Appends lines in the CRI format, with times in the format of records. */
  push(id: string, text: Uint8Array): Promise<void>;
  /** Archives what the run's file holds now. With `isLast`, the run is complete afterwards. */
  drain(id: string, isLast: boolean): Promise<void>;
  /** The container has been removed. Completes its run. */
  release(id: string): Promise<void>;
  /** Releases the runs of an earlier agent whose containers are not among these. */
  retain(ids: readonly string[]): Promise<void>;
  /** Deletes data under disk pressure, until this fraction of it is left. */
  shrink(fraction: number): Promise<void>;
  stats(): Promise<ArchiveStats>;
  close(): Promise<void>;
}
