/**
 * One type in the LMDB file: its ledger, the location of its objects' bytes, and its change log. Reads are synchronous,
 * and no read transaction outlives a call.
 */
import type { Claim } from './claims.js';
import { scanType, peek } from './initial-scan.js';
import { asksKey, asksOf, logKey, logOf, snapshotKey } from './lmdb-keys.js';
import { LmdbPast } from './lmdb-past.js';
import type { Database } from './lmdb-writer.js';
import {
  askIdOf,
  bodyOf,
  encodeRow,
  encodeSnapshot,
  logEntryOf,
  type RowEntry,
  rowEntries,
  rowHeader,
  snapshotBody,
  snapshotOf,
} from './log-row.js';
import type { RowBuffers } from './row-buffers.js';
import {
  type AskRecord,
  type GenerationRecord,
  type LogEntry,
  type LogRead,
  type PastRead,
  type PastState,
  pastStateOf,
  type StoredSnapshot,
  type StoreType,
} from './snapshot-store.js';
import type { StoreLimits } from './store-limits.js';
import { type Accepted, type Head, TypeLedger } from './type-ledger.js';

/** The type's own row, stored as JSON. */
export interface TypeRecord {
  readonly name: StoreType;
  readonly storeGeneration: number;
  readonly generations: readonly GenerationRecord[];
}

export type ClaimsRecord = readonly (readonly [number, Claim])[];

interface AsksRow {
  readonly atMs: number;
  readonly asks: readonly AskRecord[];
}

const LOG_READ_BYTES_MAX = 4 * 1_048_576;
const TRIM_STEP_ENTRIES = 256;
/** Limits the disk space that one trim step needs, because current objects are copied before their row is removed. */
const TRIM_STEP_BYTES = 4 * 1_048_576;
/** The log's retention on a nearly full disk, so that deletes free space soon. */
const LOW_SPACE_LOG_AGE_MS = 60_000;
/**
 * The fraction by which trimming goes below the log's limits. Without it, every commit to a full log would be followed
 * by a trim transaction.
 */
const TRIM_HEADROOM = 1 / 256;

export class LmdbType {
  readonly ledger: TypeLedger;
  /** The latest durable revision, which is the latest that reads may return. */
  flushedRevision = 0;
  /** The first revision in the log. */
  #oldest = 1;
  #oldestAtMs = 0;
  #logBytes = 0;
  /** Whether the initial scan has built the index of objects. */
  isScanned = false;
  /** Rows that are being written and may not be readable from LMDB yet, by first revision. */
  readonly #rowsInFlight = new Map<number, Buffer>();
  readonly #past: LmdbPast;
  #trimming = false;
  /**
   * The latest revision at the time when trimming reached the newest row. That row is never trimmed, so there is
   * nothing to do until another is written.
   */
  #newestRowEnd = 0;

  constructor(
    readonly name: StoreType,
    readonly id: number,
    private readonly db: Database,
    private readonly limits: StoreLimits,
  ) {
    this.ledger = new TypeLedger(limits);
    this.#past = new LmdbPast(id, db, limits.settledAfterMs);
    const last = this.#lastRow();
    if (!last) return;
    const { first, count } = rowHeader(last);
    this.ledger.revision = this.flushedRevision = first + count - 1;
  }

  #lastRow(): Buffer | undefined {
    const { start, end } = logOf(this.id);
    for (const { value } of this.db.getRange({ start: end, end: start, reverse: true, limit: 1 })) return value;
    return undefined;
  }

  record(): Buffer {
    const { storeGeneration, generations } = this.ledger;
    return Buffer.from(JSON.stringify({ name: this.name, storeGeneration, generations } satisfies TypeRecord));
  }

  claimsRecord(): Buffer {
    return Buffer.from(JSON.stringify(this.ledger.claims.entries() satisfies ClaimsRecord));
  }

  /** Builds the index of objects if that has not been done. Required before the first write. */
  loadHeads(): void {
    if (!this.isScanned) this.scan(() => {});
  }

  /** Runs the initial scan, calling `visit` once per object. The `bytes` are valid only during the call. */
  scan(visit: (snapshot: StoredSnapshot) => void): void {
    const { heads, oldestRow, logBytes } = scanType(this.id, this.db, visit, this.#past.ages);
    this.isScanned = true;
    this.ledger.heads = heads;
    this.#logBytes = logBytes;
    if (oldestRow) [this.#oldest, this.#oldestAtMs] = [oldestRow.first, oldestRow.atMs];
  }

  /**
   * Returns an object's latest accepted state, with the other current objects in the same row, which cost nothing extra
   * to read. The `bytes` are valid until the next read.
   */
  readWithNeighbours(key: string): readonly StoredSnapshot[] {
    const head = this.ledger.heads.get(key);
    const row =
      head && head.batch > 0 && (this.#rowsInFlight.get(head.batch) ?? peek(this.db, logKey(this.id, head.batch)));
    if (row) return this.#currentOf(row);
    const snapshot = head && peek(this.db, snapshotKey(this.id, key));
    return snapshot ? [snapshotOf(key, snapshot)] : [];
  }

  #currentOf(row: Buffer): StoredSnapshot[] {
    const current: StoredSnapshot[] = [];
    for (const { key, revision, bodyStart, bodyEnd } of rowEntries(row)) {
      const head = key === undefined ? undefined : this.ledger.heads.get(key);
      if (head?.revision !== revision) continue;
      const { slot, storeGeneration } = head;
      current.push({ key: key!, slot, revision, storeGeneration, bytes: row.subarray(bodyStart, bodyEnd) });
    }
    return current;
  }

  /**
   * Writes the accepted entries as a log row. Call it inside a transaction. Returns a callback to run after the flush.
   */
  append(accepted: readonly Accepted[], atMs: number, buffers: RowBuffers): () => void {
    this.loadHeads();
    const row = encodeRow(accepted, atMs, (bytes) => buffers.take(bytes));
    const first = accepted[0]?.log.revision as number;
    const last = first + accepted.length - 1;
    if (first === this.#oldest) this.#oldestAtMs = atMs;
    this.#logBytes += row.length;
    this.#rowsInFlight.set(first, row);
    void this.db.put(logKey(this.id, first), row);
    this.#past.saveReplaced(accepted, atMs, this.#oldest);
    return () => {
      this.flushedRevision = last;
      this.#rowsInFlight.delete(first);
      buffers.release(row);
    };
  }

  /** Returns the object's latest accepted state, which may be ahead of `flushedRevision`. */
  read(key: string, cache?: RowCache): StoredSnapshot | undefined {
    this.loadHeads();
    const head = this.ledger.heads.get(key);
    if (!head) return undefined;
    const { revision, slot, storeGeneration } = head;
    return { key, slot, revision, storeGeneration, bytes: this.#bytes(key, head, cache ?? new RowCache()) };
  }

  #bytes(key: string, head: Head, cache: RowCache): Uint8Array {
    const row = head.batch > 0 ? this.#row(head.batch, cache) : undefined;
    const bytes = row && bodyOf(row.bytes, row.entries[head.revision - head.batch] as RowEntry);
    if (bytes) return bytes;
    // After a trim, the head still points to the removed log row until the trim is flushed.
    const snapshot = this.db.get(snapshotKey(this.id, key));
    if (!snapshot) throw new Error(`the bytes of ${this.name} ${key} at revision ${head.revision} are missing`);
    return snapshotBody(snapshot);
  }

  /** The buffer of a row in flight is reused after its flush, so only rows read from the file are cached. */
  #row(first: number, cache: RowCache): DecodedRow | undefined {
    const inFlight = this.#rowsInFlight.get(first);
    if (inFlight) return { bytes: inFlight, entries: rowEntries(inFlight) };
    return cache.row(first, () => this.db.get(logKey(this.id, first)));
  }

  /** Yields all objects in the slots, each in its state at the time it is yielded. */
  *snapshots(slots?: readonly number[]): Generator<StoredSnapshot> {
    const cache = new RowCache();
    for (const key of this.#keys(slots)) {
      const snapshot = this.read(key, cache);
      if (snapshot) yield snapshot;
    }
  }

  /** Returns the keys in the slots, ordered so that objects in the same row are adjacent. */
  #keys(slots: readonly number[] | undefined): string[] {
    this.loadHeads();
    const wanted = slots && new Set(slots);
    const found = [...this.ledger.heads].filter(([, { slot }]) => !wanted || wanted.has(slot));
    return found.sort(([, a], [, b]) => a.batch - b.batch).map(([key]) => key);
  }

  readLog(from: number, entriesMax: number): LogRead {
    this.loadHeads();
    if (from + 1 < this.#oldest) return { kind: 'behind', oldest: this.#oldest };
    const entries: LogEntry[] = [];
    const newest = this.flushedRevision;
    let bytes = 0;
    for (const row of this.#rowsFrom(from + 1)) {
      const { storeGeneration } = rowHeader(row);
      for (const entry of rowEntries(row)) {
        if (entry.revision <= from) continue;
        if (entry.revision > newest || entries.length >= entriesMax) return { kind: 'entries', entries, newest };
        entries.push(logEntryOf(row, entry, storeGeneration));
      }
      bytes += row.length;
      if (bytes >= LOG_READ_BYTES_MAX && entries.length > 0) break;
    }
    return { kind: 'entries', entries, newest };
  }

  /** See SnapshotStore.readPast. */
  readPast(at: number, from: number, entriesMax: number): PastRead {
    this.loadHeads();
    if (from + 1 < this.#oldest) return { kind: 'behind' };
    const states: PastState[] = [];
    let upTo: (PastRead & { kind: 'states' })['upTo'];
    let bytes = 0;
    for (const { storeGeneration, revision, key, previousRevision } of this.#entriesAfter(from)) {
      if (revision > from + entriesMax || bytes >= LOG_READ_BYTES_MAX) break;
      upTo = { storeGeneration, revision };
      if (key === undefined || previousRevision > at) continue;
      const state = previousRevision > 0 ? this.#past.state(key, previousRevision, this.#oldest) : undefined;
      if (previousRevision > 0 && !state) return { kind: 'behind' };
      bytes += state?.bytes.byteLength ?? 0;
      states.push(pastStateOf(key, state));
    }
    return { kind: 'states', states, upTo };
  }

  *#entriesAfter(from: number): Iterable<RowEntry & { readonly storeGeneration: number }> {
    for (const row of this.#rowsFrom(from + 1)) {
      const { storeGeneration } = rowHeader(row);
      for (const entry of rowEntries(row))
        if (entry.revision > from && entry.revision <= this.flushedRevision) yield { ...entry, storeGeneration };
    }
  }

  /** Yields the row that contains `revision`, and all later rows. */
  *#rowsFrom(revision: number): Iterable<Buffer> {
    const { start, end } = logOf(this.id);
    let first = logKey(this.id, revision);
    const before = { start: first, end: start, reverse: true, limit: 1 };
    for (const { key } of this.db.getRange(before)) first = key;
    for (const { value } of this.db.getRange({ start: first, end })) yield value;
  }

  /** Returns the requests committed in these slots since `sinceMs`, in revision order. */
  asks(slots: readonly number[], sinceMs: number): AskRecord[] {
    const wanted = new Set(slots);
    const found: AskRecord[] = [];
    const { start, end } = logOf(this.id);
    for (const { value } of this.db.getRange({ start: end, end: start, reverse: true })) {
      const { atMs, first, count } = rowHeader(value);
      if (first + count - 1 > this.flushedRevision) continue;
      if (atMs < sinceMs) break;
      found.push(...asksOfRow(value));
    }
    for (const { value } of this.db.getRange(asksOf(this.id))) {
      const { atMs, asks } = JSON.parse(value.toString()) as AsksRow;
      if (atMs >= sinceMs) found.push(...asks);
    }
    return found.filter(({ slot }) => wanted.has(slot)).sort((a, b) => a.revision - b.revision);
  }

  /** Whether the log exceeds its limits and can be trimmed. The newest row is always kept. */
  mustTrim(nowMs: number, isSpaceLow: boolean): boolean {
    if (!this.isScanned || this.#trimming || this.#oldest >= this.flushedRevision) return false;
    if (this.#newestRowEnd === this.flushedRevision) return false;
    return this.#exceedsLimits(nowMs, isSpaceLow);
  }

  /** Whether the log exceeds its limits, each reduced by the fraction `headroom`. */
  #exceedsLimits(nowMs: number, isSpaceLow: boolean, headroom = 0): boolean {
    const { logEntriesMax, logBytesMax } = this.limits;
    const logAgeMaxMs = isSpaceLow ? Math.min(LOW_SPACE_LOG_AGE_MS, this.limits.logAgeMaxMs) : this.limits.logAgeMaxMs;
    const max = (limit: number) => limit - Math.floor(limit * headroom);
    const entries = this.ledger.revision - this.#oldest + 1;
    return (
      entries > max(logEntriesMax) || this.#logBytes > max(logBytesMax) || this.#oldestAtMs < nowMs - max(logAgeMaxMs)
    );
  }

  /**
   * Removes a bounded number of the oldest log rows, saving the objects that are still current as snapshots. Call it
   * inside a transaction. Returns a callback to run after the flush.
   */
  trimStep(nowMs: number, isSpaceLow: boolean): () => void {
    this.#trimming = true;
    const moved: [string, Head][] = [];
    let [entries, bytes] = [0, 0];
    for (const { key, value } of this.db.getRange({ start: logKey(this.id, this.#oldest), end: logOf(this.id).end })) {
      const { first, count, atMs } = rowHeader(value);
      this.#oldestAtMs = atMs;
      this.#oldest = first;
      const isNewest = first + count > this.flushedRevision;
      if (isNewest) this.#newestRowEnd = this.flushedRevision;
      const isEnough = entries >= TRIM_STEP_ENTRIES || bytes >= TRIM_STEP_BYTES;
      if (isNewest || isEnough || !this.#exceedsLimits(nowMs, isSpaceLow, TRIM_HEADROOM)) break;
      this.#saveSnapshots(value, moved);
      this.#saveAsks(value, nowMs);
      void this.db.remove(key);
      this.#oldest = first + count;
      this.#logBytes -= value.length;
      entries += count;
      bytes += value.length;
    }
    return () => {
      this.#trimming = false;
      const { heads } = this.ledger;
      for (const [key, head] of moved) if (heads.get(key) === head) heads.set(key, { ...head, batch: 0 });
    };
  }

  #saveSnapshots(row: Buffer, moved: [string, Head][]): void {
    for (const entry of rowEntries(row)) {
      const { key, revision, kind } = entry;
      if (key === undefined) continue;
      const head = this.ledger.heads.get(key);
      if (head?.revision === revision) {
        void this.db.put(snapshotKey(this.id, key), encodeSnapshot(head, row.subarray(entry.bodyStart, entry.bodyEnd)));
        moved.push([key, head]);
      } else if (kind === 'delete' && !head) void this.db.remove(snapshotKey(this.id, key));
    }
  }

  /**
   * Saves the recent request ids of a trimmed row. They must be kept for a fixed time, but the log is also trimmed by
   * size.
   */
  #saveAsks(row: Buffer, nowMs: number): void {
    const { atMs, first } = rowHeader(row);
    if (atMs < nowMs - this.limits.asksAgeMaxMs) return;
    const asks = asksOfRow(row);
    if (asks.length === 0) return;
    void this.db.put(asksKey(this.id, first), Buffer.from(JSON.stringify({ atMs, asks } satisfies AsksRow)));
  }

  /** Removes request ids that are too old to be retried. Call it inside a transaction. */
  trimAsks(nowMs: number): void {
    for (const { key, value } of this.db.getRange({ ...asksOf(this.id), limit: TRIM_STEP_ENTRIES })) {
      const { atMs } = JSON.parse(value.toString()) as AsksRow;
      if (atMs < nowMs - this.limits.asksAgeMaxMs) void this.db.remove(key);
    }
  }

  hasOldAsks(nowMs: number): boolean {
    for (const { value } of this.db.getRange({ ...asksOf(this.id), limit: 1 })) {
      return (JSON.parse(value.toString()) as AsksRow).atMs < nowMs - this.limits.asksAgeMaxMs;
    }
    return false;
  }
}

interface DecodedRow {
  readonly bytes: Buffer;
  readonly entries: readonly RowEntry[];
}

/** Caches the last row read, because objects in the same row are read consecutively. */
class RowCache {
  #first = 0;
  #row: DecodedRow | undefined;

  row(first: number, read: () => Buffer | undefined): DecodedRow | undefined {
    if (this.#first === first) return this.#row;
    const bytes = read();
    this.#row = bytes && { bytes, entries: rowEntries(bytes) };
    this.#first = first;
    return this.#row;
  }
}

function asksOfRow(row: Buffer): AskRecord[] {
  const asks: AskRecord[] = [];
  for (const entry of rowEntries(row)) {
    const askId = askIdOf(row, entry);
    const { slot, revision, key } = entry;
    if (askId !== undefined && key !== undefined) asks.push({ askId, slot, revision, key });
  }
  return asks;
}
