/**
 * The canonical encoding of an object: UTF-8 JSON with keys in the order kind, apiVersion, metadata, …. Objects are
 * stored without resourceVersion. Readers splice it in as the first field of metadata, so setting it needs no parsing
 * or re-encoding.
 *
 * In metadata, managedFields (if any) comes next, then the name. This fixed position lets managedFields, which is often
 * half of the object, be sent to clients unchanged but skipped when Troupe parses the object.
 */
import { bufferOf } from './buffer-of.js';
import {
  beginJson,
  endJson,
  parseWritten,
  writeAsGo,
  writeWithStringify,
  writeJson,
  writeKey,
  writeRaw,
  writeRawText,
} from './json-bytes.js';
import type { KubeObject, ObjectMeta } from './object.js';

/** The most recent prefix, cached because consecutive objects are often of the same kind. */
let lastPrefix = { kind: '', apiVersion: '', prefix: '' };

/** Returns the text before the fields of metadata, which is the same for all objects of a kind. */
function canonicalPrefix(kind: string, apiVersion: string): string {
  if (lastPrefix.kind === kind && lastPrefix.apiVersion === apiVersion && lastPrefix.prefix !== '')
    return lastPrefix.prefix;
  const prefix = `{"kind":${JSON.stringify(kind)},"apiVersion":${JSON.stringify(apiVersion)},"metadata":{`;
  lastPrefix = { kind, apiVersion, prefix };
  return prefix;
}

/**
 * Returns the bytes to store. The object must have a name; its resourceVersion is omitted. `managedFields` is the list
 * as JSON, or '' if there is none.
 */
export function encodeCanonical(object: KubeObject, managedFields = ''): Buffer {
  beginJson();
  writeRaw(canonicalPrefix(object.kind, object.apiVersion));
  if (managedFields !== '') {
    writeRaw(MANAGED_START);
    writeRawText(managedFields);
    writeRaw(',');
  }
  writeKey('name', false);
  writeJson(object.metadata.name);
  writeOtherFields(object.metadata as unknown as Fields, writeJson, 'resourceVersion', 'managedFields', 'name');
  writeRaw('}');
  // Go clients compare a ControllerRevision's data byte for byte with their own encoding of it.
  const write = object.kind === 'ControllerRevision' ? writeAsGo : writeWithStringify;
  writeOtherFields(object as unknown as Fields, write, 'kind', 'apiVersion', 'metadata');
  writeRaw('}');
  return endJson();
}

type Fields = Readonly<Record<string, unknown>>;

/** Writes all fields except those in `excluded`. */
function writeOtherFields(fields: Fields, write: (value: unknown) => void, ...excluded: readonly string[]): void {
  for (const name in fields) {
    const value = fields[name];
    if (value === undefined || excluded.includes(name)) continue;
    writeKey(name, true);
    write(value);
  }
}

/** Returns the offset at which the resourceVersion is inserted into the output of `encodeCanonical`. */
export function spliceOffset(kind: string, apiVersion: string): number {
  return Buffer.byteLength(canonicalPrefix(kind, apiVersion));
}

const metadataStart = Buffer.from(',"metadata":{');

/**
 * Like `spliceOffset`, but searches the bytes, because the objects of a custom type can be stored in different
 * versions.
 */
export function findSpliceOffset(bytes: Uint8Array): number {
  return bufferOf(bytes).indexOf(metadataStart) + metadataStart.length;
}

/** Length of the bytes after `spliceInto`. */
export function splicedLength(bytes: Uint8Array, resourceVersion: string): number {
  return bytes.length + resourceVersion.length + resourceVersionFieldOverhead;
}

const FIELD_START = '"resourceVersion":"';
const FIELD_END = '",';
const fieldStart = Buffer.from(FIELD_START);
const fieldEnd = Buffer.from(FIELD_END);
const resourceVersionFieldOverhead = fieldStart.length + fieldEnd.length;

/**
 * Writes the object with its resourceVersion to `target` at `offset`; returns the number of bytes written
 * (`splicedLength`).
 */
export function spliceInto(
  target: Buffer,
  offset: number,
  bytes: Uint8Array,
  prefixLength: number,
  resourceVersion: string,
): number {
  const length = splicedLength(bytes, resourceVersion);
  // Copy everything once, so that the suffix lands in its final position. Further native calls would cost more than
  // these loops.
  target.set(bytes, offset + length - bytes.length);
  let at = offset;
  for (let i = 0; i < prefixLength; i++) target[at++] = bytes[i]!;
  const field = FIELD_START + resourceVersion + FIELD_END;
  for (let i = 0; i < field.length; i++) target[at++] = field.charCodeAt(i);
  return length;
}

/** Returns a new buffer with the object and its resourceVersion. */
export function splice(bytes: Uint8Array, prefixLength: number, resourceVersion: string): Buffer {
  const target = Buffer.allocUnsafe(splicedLength(bytes, resourceVersion));
  spliceInto(target, 0, bytes, prefixLength, resourceVersion);
  return target;
}

const MANAGED_START = '"managedFields":';
const managedStart = Buffer.from(`${MANAGED_START}[`);
/** This sequence cannot occur inside managedFields, which has no nested lists and escapes quotes in its strings. */
const managedEnd = Buffer.from('],"name":');
const QUOTE = 0x22;

/** Returns the offset of managedFields in canonical bytes (with or without resourceVersion), or -1 if there is none. */
function managedOffset(buffer: Buffer, metadataAt = buffer.indexOf(metadataStart) + metadataStart.length): number {
  let at = metadataAt;
  if (isAt(buffer, fieldStart, at)) at = buffer.indexOf(QUOTE, at + fieldStart.length) + fieldEnd.length;
  return isAt(buffer, managedStart, at) ? at : -1;
}

function isAt(buffer: Buffer, part: Buffer, at: number): boolean {
  for (let i = 0; i < part.length; i++) if (buffer[at + i] !== part[i]) return false;
  return true;
}

/** Extracts managedFields as JSON from canonical bytes; '' if there are none. */
export function readManagedFields(bytes: Uint8Array): string {
  const buffer = bufferOf(bytes);
  const start = managedOffset(buffer);
  if (start < 0) return '';
  return buffer.toString('utf8', start + MANAGED_START.length, buffer.indexOf(managedEnd, start) + 1);
}

/** Parses canonical bytes, omitting managedFields. Throws SyntaxError if the bytes are corrupt. */
export function parseCanonical(bytes: Uint8Array): KubeObject {
  const buffer = bufferOf(bytes);
  const start = managedOffset(buffer);
  if (start < 0) return parseWritten(buffer.toString()) as KubeObject;
  const end = buffer.indexOf(managedEnd, start) + 2;
  return parseWritten(buffer.toString('utf8', 0, start) + buffer.toString('utf8', end)) as KubeObject;
}

const BACKSLASH = 0x5c;
const KIND_START = '{"kind":"';
/** These start at the closing quote of the preceding string. */
const API_VERSION_START = '","apiVersion":"';
const METADATA_START = '","metadata":{';
const NAME_KEY_LENGTH = '"name":'.length;
const OPEN = { object: 0x7b, list: 0x5b } as const;
const CLOSE = { object: 0x7d, list: 0x5d } as const;

/** Parses only the object's metadata, omitting managedFields. Throws SyntaxError if the metadata is corrupt. */
export function readMetadata(bytes: Uint8Array): ObjectMeta {
  const buffer = bufferOf(bytes);
  const start = metadataOffset(buffer);
  const managed = managedOffset(buffer, start);
  const rest = managed < 0 ? start : buffer.indexOf(managedEnd, managed) + managedEnd.length - NAME_KEY_LENGTH;
  const text = buffer.toString('utf8', rest, endOfObject(buffer, rest));
  const before = managed > start ? buffer.toString('latin1', start, managed) : ''; // The resourceVersion.
  return JSON.parse(`{${before}${text}`) as ObjectMeta;
}

/** Returns the apiVersion that an object is stored in, without parsing it. */
export function readApiVersion(bytes: Uint8Array): string {
  const buffer = bufferOf(bytes);
  const start = endOfString(buffer, KIND_START.length) + API_VERSION_START.length;
  return buffer.toString('utf8', start, endOfString(buffer, start));
}

/** The metadata fields that differ between the objects of one workload, in encoding order. */
const PER_OBJECT_FIELDS = ['"name":"', ',"namespace":"', ',"uid":"', ',"creationTimestamp":"'].map((text) =>
  Buffer.from(text),
);

export type SharedMetadata = Pick<ObjectMeta, 'labels' | 'ownerReferences' | 'finalizers' | 'deletionTimestamp'>;

/** Reads the metadata that the objects of one workload share, parsing it only once for consecutive objects. */
export class SharedMetadataReader {
  /** The last parsed metadata's bytes, from the first shared field to the end. */
  #bytes = Buffer.alloc(0);
  #metadata: SharedMetadata | undefined;

  read(bytes: Uint8Array): SharedMetadata {
    const buffer = bufferOf(bytes);
    const start = metadataOffset(buffer);
    const managed = managedOffset(buffer, start);
    let at = managed < 0 ? start : buffer.indexOf(managedEnd, managed) + 2;
    for (const text of PER_OBJECT_FIELDS) if (isAt(buffer, text, at)) at = endOfString(buffer, at + text.length) + 1;
    if (this.#metadata && isAt(buffer, this.#bytes, at)) return this.#metadata;
    this.#metadata = readMetadata(buffer);
    this.#bytes = Buffer.from(buffer.subarray(at, endOfObject(buffer, at)));
    return this.#metadata;
  }
}

/**
 * Returns the offset of metadata's fields. It skips the kind and apiVersion strings instead of searching, because it
 * runs for every object at startup.
 */
function metadataOffset(buffer: Buffer): number {
  const kindEnd = endOfString(buffer, KIND_START.length);
  return endOfString(buffer, kindEnd + API_VERSION_START.length) + METADATA_START.length;
}

/** Like `endOfObject` for the metadata whose fields start at `start`, but skips managedFields with a native search. */
export function endOfMetadata(buffer: Buffer, start: number): number {
  const managed = managedOffset(buffer, start);
  const managedEndAt = managed < 0 ? -1 : buffer.indexOf(managedEnd, managed);
  return endOfObject(buffer, managedEndAt < 0 ? start : managedEndAt + 1);
}

/** Returns the offset after the end of the JSON object that contains `at`, or 0 if the object is unterminated. */
export function endOfObject(buffer: Buffer, at: number): number {
  for (let depth = 1, i = at; i < buffer.length; i++) {
    const byte = buffer[i]!;
    if (byte === QUOTE) i = endOfString(buffer, i + 1);
    else if (byte === OPEN.object || byte === OPEN.list) depth++;
    else if ((byte === CLOSE.object || byte === CLOSE.list) && --depth === 0) return i + 1;
  }
  return 0;
}

/** Returns the offset of a string's closing quote. */
export function endOfString(buffer: Buffer, at: number): number {
  let i = at;
  while (i < buffer.length && buffer[i] !== QUOTE) i += buffer[i] === BACKSLASH ? 2 : 1;
  return i;
}
