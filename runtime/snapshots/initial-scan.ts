/**
 * The initial scan of a type in the LMDB file. It builds the index of objects and passes their bytes to the caller in
 * the same pass, so that startup reads everything only once. It reads the log from newest to oldest and then the
 * snapshots, so the first occurrence of a key is its current state.
 */
import { logOf, nameOf, snapshotsOf } from './lmdb-keys.js';
import type { Database } from './lmdb-writer.js';
import { type RowHeader, rowEntries, rowHeader, snapshotOf } from './log-row.js';
import type { StoredSnapshot } from './snapshot-store.js';
import type { RevisionAges } from './revision-ages.js';
import type { Head } from './type-ledger.js';

/** The result of the scan. */
export interface ScanResult {
  readonly heads: Map<string, Head>;
  /** The oldest row of the log; undefined if the log is empty. */
  readonly oldestRow: RowHeader | undefined;
  readonly logBytes: number;
}

/**
 * Calls `visit` once per object; the `bytes` are valid only during the call. Records the ages of the log's revisions in
 * `ages`.
 */
export function scanType(
  typeId: number,
  db: Database,
  visit: (snapshot: StoredSnapshot) => void,
  ages: RevisionAges,
): ScanResult {
  const heads = new Map<string, Head>();
  const deleted: string[] = [];
  /** Revisions that a newer entry replaced. There are fewer of them than keys, and they avoid a lookup by key. */
  const replaced = new Set<number>();
  const readRow = (row: Buffer, { storeGeneration, first: batch }: RowHeader) => {
    for (const { kind, key, revision, previousRevision, slot, bodyStart, bodyEnd } of rowEntries(row).reverse()) {
      if (previousRevision > 0) replaced.add(previousRevision);
      if (key === undefined || replaced.has(revision)) continue;
      if (kind === 'delete') deleted.push(key);
      else {
        heads.set(key, { revision, slot, storeGeneration, batch });
        visit({ key, revision, slot, storeGeneration, bytes: row.subarray(bodyStart, bodyEnd) });
      }
    }
  };
  let oldestRow: RowHeader | undefined;
  let logBytes = 0;
  const log = logOf(typeId);
  for (const key of db.getKeys({ start: log.end, end: log.start, reverse: true })) {
    const row = peek(db, key)!;
    oldestRow = rowHeader(row);
    logBytes += row.length;
    ages.recordOlder(oldestRow.first + oldestRow.count - 1, oldestRow.atMs);
    readRow(row, oldestRow);
  }
  const inLog = new Set([...heads.keys(), ...deleted]);
  const readSnapshot = (snapshot: StoredSnapshot) => {
    const { key, revision, slot, storeGeneration } = snapshot;
    if (inLog.has(key)) return;
    heads.set(key, { revision, slot, storeGeneration, batch: 0 });
    visit(snapshot);
  };
  for (const key of db.getKeys(snapshotsOf(typeId))) readSnapshot(snapshotOf(nameOf(key), peek(db, key)!));
  return { heads, oldestRow, logBytes };
}

/**
 * Reads a value without copying it, which avoids page faults on fresh memory. The buffer is valid only until the next
 * read.
 */
export function peek(db: Database, key: Buffer): Buffer | undefined {
  const value = db.getBinaryFast(key);
  return value && Buffer.from(value.buffer, value.byteOffset, value.length);
}
