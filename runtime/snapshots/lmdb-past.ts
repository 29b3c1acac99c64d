/**
 * Provides the earlier states of one type's objects. They are read from the log. A state that the log may trim too soon
 * is saved in the object's snapshot row, which is not otherwise needed while the object's current state is in the log.
 */
import { logKey, logOf, snapshotKey } from './lmdb-keys.js';
import type { Database } from './lmdb-writer.js';
import { encodeSnapshot, rowEntry, rowHeader, snapshotOf } from './log-row.js';
import { RevisionAges } from './revision-ages.js';
import type { StoredSnapshot } from './snapshot-store.js';
import type { Accepted } from './type-ledger.js';

export class LmdbPast {
  readonly ages = new RevisionAges();

  constructor(
    private readonly typeId: number,
    private readonly db: Database,
    private readonly settledAfterMs: number,
  ) {}

  /**
   * Saves the replaced states of objects that had not changed for `settledAfterMs`. Call it inside the transaction that
   * replaces them. `oldest` is the first revision in the log.
   */
  saveReplaced(accepted: readonly Accepted[], atMs: number, oldest: number): void {
    this.ages.record((accepted.at(-1) as Accepted).log.revision, atMs);
    const settled = this.ages.newestAt(atMs - this.settledAfterMs);
    for (const { log } of accepted) {
      // A state that was already trimmed from the log is in the snapshot row.
      if (log.previousRevision < oldest || log.previousRevision > settled) continue;
      const { key, slot, revision, storeGeneration, bytes } = this.#readFromLog(log.previousRevision) as StoredSnapshot;
      void this.db.put(snapshotKey(this.typeId, key), encodeSnapshot({ slot, revision, storeGeneration }, bytes));
    }
  }

  /** Returns the object as written at `revision`, which has since been replaced, or undefined if that state is gone. */
  state(key: string, revision: number, oldest: number): StoredSnapshot | undefined {
    if (revision >= oldest) return this.#readFromLog(revision);
    const row = this.db.get(snapshotKey(this.typeId, key));
    const snapshot = row && snapshotOf(key, row);
    return snapshot?.revision === revision ? snapshot : undefined;
  }

  #readFromLog(revision: number): StoredSnapshot | undefined {
    const before = { start: logKey(this.typeId, revision), end: logOf(this.typeId).start, reverse: true, limit: 1 };
    for (const { value: row } of this.db.getRange(before)) {
      const { key, slot, bodyStart, bodyEnd } = rowEntry(row, revision);
      const { storeGeneration } = rowHeader(row);
      return { key: key as string, slot, revision, storeGeneration, bytes: row.subarray(bodyStart, bodyEnd) };
    }
    return undefined;
  }
}
