/**
 * The key layout of the LMDB file, which has a single database. A key consists of a kind byte, the type's id where one
 * applies, and a name or revision. Range scans depend on this order.
 */

/** The smallest key, so that a Troupe file can be recognized from its leftmost leaf. */
export const FORMAT_KEY = Buffer.from([0]);

const INCARNATION = 1;
const RECORD = 2;
const TYPE = 3;
const CLAIMS = 4;
const GUARD = 5;
const SNAPSHOT = 6;
const LOG = 7;
const ASKS = 8;

export interface KeyRange {
  readonly start: Buffer;
  readonly end: Buffer;
}

function namedKey(kind: number, name: string): Buffer {
  const key = Buffer.allocUnsafe(1 + Buffer.byteLength(name));
  key[0] = kind;
  key.write(name, 1);
  return key;
}

function typedKey(kind: number, typeId: number, extra: number): Buffer {
  const key = Buffer.allocUnsafe(3 + extra);
  key[0] = kind;
  key.writeUInt16BE(typeId, 1);
  return key;
}

function typedNamed(kind: number, typeId: number, name: string): Buffer {
  const key = typedKey(kind, typeId, Buffer.byteLength(name));
  key.write(name, 3);
  return key;
}

function typedRevision(kind: number, typeId: number, revision: number): Buffer {
  const key = typedKey(kind, typeId, 6);
  key.writeUIntBE(revision, 3, 6);
  return key;
}

const all = (kind: number): KeyRange => ({ start: Buffer.from([kind]), end: Buffer.from([kind + 1]) });
const allOfType = (kind: number, typeId: number): KeyRange => ({
  start: typedKey(kind, typeId, 0),
  end: typedKey(kind, typeId + 1, 0),
});

export const incarnationKey = (incarnation: string) => namedKey(INCARNATION, incarnation);
export const recordKey = (name: string) => namedKey(RECORD, name);
export const typeKey = (typeId: number) => typedKey(TYPE, typeId, 0);
export const claimsKey = (typeId: number) => typedKey(CLAIMS, typeId, 0);
export const guardKey = (typeId: number, name: string) => typedNamed(GUARD, typeId, name);
export const snapshotKey = (typeId: number, key: string) => typedNamed(SNAPSHOT, typeId, key);
export const logKey = (typeId: number, firstRevision: number) => typedRevision(LOG, typeId, firstRevision);
export const asksKey = (typeId: number, firstRevision: number) => typedRevision(ASKS, typeId, firstRevision);

export const INCARNATIONS = all(INCARNATION);
export const RECORDS = all(RECORD);
export const TYPES = all(TYPE);
export const ALL_GUARDS = all(GUARD);
export const snapshotsOf = (typeId: number) => allOfType(SNAPSHOT, typeId);
export const logOf = (typeId: number) => allOfType(LOG, typeId);
export const asksOf = (typeId: number) => allOfType(ASKS, typeId);

export const typeIdOf = (key: Buffer) => key.readUInt16BE(1);
/** Returns the name that follows the type id in a key. */
export const nameOf = (key: Buffer) => key.toString('utf8', 3);
