/** The port for one of several servers that together are a cluster's store (docs/concepts/protocol.md). */
import type { SnapshotStore, StoreType } from '../snapshot-store.js';

/**
 * The state of a server's copy of a type. Only a `serving` copy accepts writes and generation bumps; the others report
 * `raiseDue`. Reading the log or the pages of an `incoming` or `gone` copy throws StoreUnavailableError.
 * - `incoming`: being filled by a move. `copied`: filled completely.
 * - `frozen`: the source of a move, complete and unchanging.
 * - `gone`: deleted. The mark remains, so that a process with an outdated map cannot recreate the type.
 */
export type CopyState = 'serving' | 'incoming' | 'copied' | 'frozen' | 'gone';

export interface MoveMark {
  /** The number of the last move that changed this copy. A copy that no move has touched has 0, and is `serving`. */
  readonly move: number;
  readonly state: CopyState;
}

/** All writes resolve when they are as durable as commits. */
export interface StoreServer {
  readonly store: SnapshotStore;
  readonly isConnected: boolean;
  mark(type: StoreType): Promise<MoveMark>;
  /**
   * Replaces the mark if it is still `seen`. `incoming` and `gone` delete the objects and the log. `frozen` voids the
   * claims, so that every owner notices. A copy that becomes `serving` needs a generation bump.
   */
  swapMark(type: StoreType, seen: MoveMark, next: MoveMark): Promise<boolean>;
  /** Voids the claims of the types that exist, and makes them need a generation bump. */
  requireBump(types: readonly StoreType[]): Promise<void>;
  /** Writes a record if its value is still `seen`. */
  swapRecord(name: string, seen: Uint8Array | undefined, next: Uint8Array): Promise<boolean>;
}

/** Copies one type between two servers. Every write fails unless the target is still `incoming` for the same move. */
export interface TypeCopy {
  /** Copies the objects while they change, and yields after each page. */
  copyObjects(): AsyncIterable<void>;
  /**
   * Copies and applies the next page of the change log and of the record of asks. Returns true if it reached the end of
   * both.
   */
  copyChanges(): Promise<boolean>;
  /** Copies the claims, guards and generations. */
  copyFences(): Promise<void>;
}
