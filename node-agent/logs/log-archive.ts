/** The port through which log sinks and searches read a node's archive. */
import type { LogGap, LogRecord, LogRun } from '../../schemas/logs/log-run.js';
import type { LogSelection, RunSelector } from '../../schemas/logs/log-search.js';

export interface ArchivedRun extends LogRun {
  /** The offset after the last record. A reader whose cursor has reached it has read everything so far. */
  readonly endOffset: number;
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
