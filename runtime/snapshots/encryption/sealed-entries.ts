/**
 * Encrypts commit entries, and decrypts snapshots and log entries. Labels are as sensitive as the rest of an object, so
 * the selectables are encrypted too. They are prepended to the object and encrypted with it, because setting up a
 * cipher costs more than encrypting them.
 */
import type { CommitEntry, LogEntry, PastState, Selectables, StoredSnapshot, StoreType } from '../snapshot-store.js';
import { isSealed, type KeyRing } from './key-ring.js';

/** The size of the length prefix before the selectables. */
const LENGTH_BYTES = 4;
/**
 * Longer selectables are encrypted separately and stored in place of the selectable fields, because the largest object
 * leaves only 4 KiB below the store's limit.
 */
const besideMax = 2_048;
const SEALED_FIELD = 'k8s:enc';

const aboutObject = (type: StoreType, key: string | undefined): string => `${type}/${key}`;
const aboutFields = (type: StoreType, key: string | undefined): string => `${type}/${key}#fields`;

export function sealedEntry(ring: KeyRing, type: StoreType, entry: CommitEntry): CommitEntry {
  const { write, key, previous, selectables, ...rest } = entry;
  if (write.kind !== 'put' && write.kind !== 'delete') return entry;
  const fields = Buffer.from(previous || selectables ? JSON.stringify([previous, selectables]) : '');
  const isShort = fields.length <= besideMax;
  const bytes = ring.seal(type, joined(isShort ? fields : Buffer.alloc(0), write.bytes), aboutObject(type, key));
  const sealed = { ...rest, key, write: { kind: write.kind, bytes } };
  if (isShort) return sealed;
  const text = Buffer.from(ring.seal(type, fields, aboutFields(type, key))).toString('base64');
  return { ...sealed, selectables: { fields: { [SEALED_FIELD]: text } } };
}

function joined(fields: Uint8Array, bytes: Uint8Array): Buffer {
  const whole = Buffer.allocUnsafe(LENGTH_BYTES + fields.length + bytes.length);
  whole.writeUInt32LE(fields.length, 0);
  whole.set(fields, LENGTH_BYTES);
  whole.set(bytes, LENGTH_BYTES + fields.length);
  return whole;
}

interface Opened {
  readonly fields: Uint8Array;
  readonly bytes: Uint8Array;
}

function openedObject(ring: KeyRing, type: StoreType, key: string | undefined, sealed: Uint8Array): Opened {
  const { buffer, byteOffset, byteLength } = ring.open(type, sealed, aboutObject(type, key));
  const clear = Buffer.from(buffer, byteOffset, byteLength);
  const end = LENGTH_BYTES + clear.readUInt32LE(0);
  return { fields: clear.subarray(LENGTH_BYTES, end), bytes: clear.subarray(end) };
}

/** Decrypts a snapshot, or returns it unchanged if it is plaintext. Throws MissingKeyError. */
export function openedSnapshot<S extends StoredSnapshot | PastState>(ring: KeyRing, type: StoreType, snapshot: S): S {
  const { key, bytes } = snapshot;
  return bytes && isSealed(bytes) ? { ...snapshot, bytes: openedObject(ring, type, key, bytes).bytes } : snapshot;
}

/** Decrypts a log entry, or returns it unchanged if it is plaintext. Throws MissingKeyError. */
export function openedEntry(ring: KeyRing, type: StoreType, entry: LogEntry): LogEntry {
  if (!entry.bytes || !isSealed(entry.bytes)) return entry;
  const { bytes, fields } = openedObject(ring, type, entry.key, entry.bytes);
  const apart = entry.selectables?.fields?.[SEALED_FIELD];
  const seen = apart ? ring.open(type, Buffer.from(apart, 'base64'), aboutFields(type, entry.key)) : fields;
  if (seen.length === 0) return { ...entry, bytes };
  const [previous, selectables] = JSON.parse(Buffer.from(seen).toString()) as (Selectables | null)[];
  return { ...entry, bytes, previous: previous ?? undefined, selectables: selectables ?? undefined };
}
