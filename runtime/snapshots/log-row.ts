/**
 * The binary formats of a log row, which holds the commits of one type that were written together, and of a snapshot
 * row, which holds an object whose log row was trimmed.
 */
import type { LogEntry, Selectables, StoredSnapshot } from './snapshot-store.js';
import type { Accepted } from './type-ledger.js';
import { assert } from '../process/assert.js';

const VERSION = 1;
const ROW_HEADER = 32; // Field sizes: version 4, count 4, time 8, generation 8, first revision 8.
// Field sizes: kind 1, slot 2, key length 2, meta length 4, body length 4, previous revision 8.
const ENTRY_HEADER = 21;
const NO_KEY = 0xffff;
const NO_BODY = 0xffffffff;
const QUOTE = 0x22;
const KINDS = ['put', 'delete', 'marker'] as const;

interface Meta {
  /** `p`: the previous selectables. `s`: the new selectables. `a`: the request id. */
  readonly p?: Selectables;
  readonly s?: Selectables;
  readonly a?: string;
}

export interface RowHeader {
  readonly count: number;
  readonly atMs: number;
  readonly storeGeneration: number;
  readonly first: number;
}

/** The position of one entry within its row. Its meta and body are parsed only on demand. */
export interface RowEntry {
  readonly kind: (typeof KINDS)[number];
  readonly slot: number;
  readonly revision: number;
  readonly key: string | undefined;
  readonly previousRevision: number;
  readonly metaStart: number;
  readonly bodyStart: number;
  /** Equals `bodyStart` for an empty body, and is -1 if there is no body. */
  readonly bodyEnd: number;
}

const metaOf = ({ log: { previous, selectables }, askId }: Accepted): string =>
  previous === undefined && selectables === undefined && askId === undefined
    ? ''
    : JSON.stringify({ p: previous, s: selectables, a: askId } satisfies Meta);

/** Encodes a row into a buffer from `take`, which may be larger than requested. Returns the used part. */
export function encodeRow(accepted: readonly Accepted[], atMs: number, take: (bytes: number) => Buffer): Buffer {
  const metas = accepted.map(metaOf);
  let bytesMax = ROW_HEADER;
  for (const [i, { log }] of accepted.entries()) {
    bytesMax +=
      ENTRY_HEADER + 3 * ((log.key?.length ?? 0) + (metas[i] as string).length) + (log.bytes?.byteLength ?? 0);
  }
  const row = take(bytesMax);
  const first = accepted[0]?.log;
  assert(first, 'a log row must have entries');
  row.writeUInt32LE(VERSION, 0);
  row.writeUInt32LE(accepted.length, 4);
  row.writeDoubleLE(atMs, 8);
  row.writeDoubleLE(first.storeGeneration, 16);
  row.writeDoubleLE(first.revision, 24);
  let at = ROW_HEADER;
  for (const [i, entry] of accepted.entries()) at = encodeEntry(row, at, entry, metas[i] as string);
  return row.subarray(0, at);
}

function encodeEntry(row: Buffer, start: number, { log, slot }: Accepted, meta: string): number {
  let at = start + ENTRY_HEADER;
  const keyLength = log.key === undefined ? NO_KEY : row.write(log.key, at);
  if (keyLength !== NO_KEY) at += keyLength;
  const metaLength = meta === '' ? 0 : row.write(meta, at);
  at += metaLength;
  row[start] = KINDS.indexOf(log.kind);
  row.writeUInt16LE(slot, start + 1);
  row.writeUInt16LE(keyLength, start + 3);
  row.writeUInt32LE(metaLength, start + 5);
  row.writeUInt32LE(log.bytes?.byteLength ?? NO_BODY, start + 9);
  row.writeDoubleLE(log.previousRevision, start + 13);
  if (log.bytes) row.set(log.bytes, at);
  return at + (log.bytes?.byteLength ?? 0);
}

/** Throws if the bytes are not a row of a known version. */
export function rowHeader(row: Buffer): RowHeader {
  assert(row.length >= ROW_HEADER && row.readUInt32LE(0) === VERSION, 'damaged log row');
  return {
    count: row.readUInt32LE(4),
    atMs: row.readDoubleLE(8),
    storeGeneration: row.readDoubleLE(16),
    first: row.readDoubleLE(24),
  };
}

export function rowEntries(row: Buffer): RowEntry[] {
  const { count, first } = rowHeader(row);
  const entries: RowEntry[] = [];
  let at = ROW_HEADER;
  for (let i = 0; i < count; i++) {
    const entry = entryAt(row, at, first + i);
    entries.push(entry);
    at = Math.max(entry.bodyStart, entry.bodyEnd);
  }
  return entries;
}

/** Returns the entry for a revision, which must be in the row, without decoding the others. */
export function rowEntry(row: Buffer, revision: number): RowEntry {
  const { count, first } = rowHeader(row);
  assert(revision >= first && revision < first + count, 'the revision is not in this log row');
  let at = ROW_HEADER;
  for (let i = first; i < revision; i++) at = endOfEntry(row, at);
  return entryAt(row, at, revision);
}

function endOfEntry(row: Buffer, at: number): number {
  assert(at + ENTRY_HEADER <= row.length, 'damaged log row');
  const [keyLength, bodyLength] = [row.readUInt16LE(at + 3), row.readUInt32LE(at + 9)];
  const metaStart = at + ENTRY_HEADER + (keyLength === NO_KEY ? 0 : keyLength);
  return metaStart + row.readUInt32LE(at + 5) + (bodyLength === NO_BODY ? 0 : bodyLength);
}

function entryAt(row: Buffer, at: number, revision: number): RowEntry {
  assert(at + ENTRY_HEADER <= row.length, 'damaged log row');
  const keyLength = row.readUInt16LE(at + 3);
  const metaStart = at + ENTRY_HEADER + (keyLength === NO_KEY ? 0 : keyLength);
  const bodyStart = metaStart + row.readUInt32LE(at + 5);
  const bodyLength = row.readUInt32LE(at + 9);
  return {
    kind: KINDS[row[at] as number] ?? 'marker',
    slot: row.readUInt16LE(at + 1),
    revision,
    key: keyLength === NO_KEY ? undefined : row.toString('utf8', at + ENTRY_HEADER, metaStart),
    previousRevision: row.readDoubleLE(at + 13),
    metaStart,
    bodyStart,
    bodyEnd: bodyLength === NO_BODY ? -1 : bodyStart + bodyLength,
  };
}

function readMeta(row: Buffer, { metaStart, bodyStart }: RowEntry): Meta {
  return bodyStart === metaStart ? {} : (JSON.parse(row.toString('utf8', metaStart, bodyStart)) as Meta);
}

/**
 * Returns an entry's request id. The id is the meta's last field and its only string, so the JSON is parsed only if it
 * ends in `"}`.
 */
export const askIdOf = (row: Buffer, entry: RowEntry): string | undefined =>
  row[entry.bodyStart - 2] === QUOTE ? readMeta(row, entry).a : undefined;

/** Returns a copy of the entry's body, so that the row's buffer can be reused. */
export const bodyOf = (row: Buffer, { bodyStart, bodyEnd }: RowEntry): Uint8Array | undefined =>
  bodyEnd < 0 ? undefined : copyOf(row, bodyStart, bodyEnd);

/** Small copies come from Node's buffer pool, so keeping one retains only a pool page rather than the whole row. */
function copyOf(row: Buffer, start: number, end: number): Uint8Array {
  const copy = Buffer.allocUnsafe(end - start);
  row.copy(copy, 0, start, end);
  return copy;
}

export function logEntryOf(row: Buffer, entry: RowEntry, storeGeneration: number): LogEntry {
  const { kind, key, revision, previousRevision } = entry;
  const { p: previous, s: selectables } = readMeta(row, entry);
  return { revision, storeGeneration, kind, key, bytes: bodyOf(row, entry), previous, selectables, previousRevision };
}

const SNAPSHOT_HEADER = 20; // Field sizes: version 2, slot 2, revision 8, generation 8.

export interface SnapshotHeader {
  readonly slot: number;
  readonly revision: number;
  readonly storeGeneration: number;
}

export function encodeSnapshot({ slot, revision, storeGeneration }: SnapshotHeader, bytes: Uint8Array): Buffer {
  const row = Buffer.allocUnsafe(SNAPSHOT_HEADER + bytes.byteLength);
  row.writeUInt16LE(VERSION, 0);
  row.writeUInt16LE(slot, 2);
  row.writeDoubleLE(revision, 4);
  row.writeDoubleLE(storeGeneration, 12);
  row.set(bytes, SNAPSHOT_HEADER);
  return row;
}

/** Decodes a snapshot row. The returned `bytes` are a view into it. */
export function snapshotOf(key: string, row: Buffer): StoredSnapshot {
  assert(row.length >= SNAPSHOT_HEADER && row.readUInt16LE(0) === VERSION, 'damaged snapshot');
  return {
    key,
    slot: row.readUInt16LE(2),
    revision: row.readDoubleLE(4),
    storeGeneration: row.readDoubleLE(12),
    bytes: row.subarray(SNAPSHOT_HEADER),
  };
}

export const snapshotBody = (row: Buffer): Uint8Array => copyOf(row, SNAPSHOT_HEADER, row.length);
