/**
 * Encodes plain data as JSON directly into bytes, with the same result as `Buffer.from(JSON.stringify(value))`.
 * Skipping the intermediate string is faster for a few small fields, and allows rejecting non-JSON values.
 *
 * JSON.parse would round numbers like 9223372036854775807. Output that contains such a number ends with a space, which
 * is valid JSON and makes `parseWritten` use an exact parser. Other output has no overhead.
 */
import { ExactNumber } from '../json/exact-number.js';
import { parseSlowly } from '../json/slow-json.js';

/** Results share chunks of this size to save allocations. Callers that retain a result should copy it. */
const CHUNK_BYTES = 64 * 1024;
/** A new chunk is started when less than this remains. */
const ROOM_BYTES_MIN = 8 * 1024;
/** Up to this length, a loop over the characters is faster than a native call. */
const SHORT_LENGTH_MAX = 40;
/** Clients control some keys, so the key cache is bounded. */
const KNOWN_KEYS_MAX = 4_096;
const KNOWN_KEY_BYTES_MAX = 512;
/** Maximum UTF-8 bytes per UTF-16 code unit. */
const BYTES_PER_UNIT_MAX = 3;
/** Room for quotes, a comma, a brace, or a number's digits. */
const SLACK_BYTES = 32;

const QUOTE = 0x22;
const COMMA = 0x2c;
const BACKSLASH = 0x5c;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;
const OPEN_BRACKET = 0x5b;
const CLOSE_BRACKET = 0x5d;
const SPACE = 0x20;
const TILDE = 0x7e;
const ZERO = 0x30;
const EXACT_END = ' ';

let chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES);
/** The start of the current result in `chunk`; `at` is the write position. */
let start = 0;
let at = 0;

/** The count of exact numbers written before the current result started. */
let exactBefore = 0;

/** Whether to reject values that would not survive a JSON round trip. */
let isExact = false;

const knownKeys = new Map<string, Uint8Array>();

/**
 * Produces the same bytes as `JSON.stringify` for any value that JSON.parse can return. Undefined fields are omitted.
 */
export function jsonBytes(value: unknown): Buffer {
  beginJson();
  writeJson(value);
  return endJson();
}

/**
 * Like `jsonBytes`, but returns undefined if the value would not survive a round trip: bytes, non-finite numbers, class
 * instances.
 */
export function exactJsonBytes(value: unknown): Buffer | undefined {
  isExact = true;
  try {
    return jsonBytes(value);
  } catch (error) {
    if (error instanceof NotJsonError) return undefined;
    throw error;
  } finally {
    isExact = false;
  }
}

/** Parses text that this module encoded, preserving all digits of its numbers. Throws SyntaxError. */
export const parseWritten = (text: string): unknown =>
  text.endsWith(EXACT_END) ? parseSlowly(text).value : (JSON.parse(text) as unknown);

class NotJsonError extends Error {
  override readonly name = 'NotJsonError';
}

const notJson = new NotJsonError('value is not JSON');

/** Starts a result. Only one can be in progress at a time. */
export function beginJson(): void {
  if (chunk.length - at < ROOM_BYTES_MIN) {
    chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES);
    at = 0;
  }
  start = at;
  exactBefore = ExactNumber.written;
}

/** Returns the bytes written since `beginJson`. */
export function endJson(): Buffer {
  if (ExactNumber.written !== exactBefore) writeRaw(EXACT_END);
  return chunk.subarray(start, at);
}

/** Makes room for `bytes` more bytes. A result that outgrows its chunk moves to a new one. */
function reserve(bytes: number): void {
  if (at + bytes <= chunk.length) return;
  const written = at - start;
  const grown = Buffer.allocUnsafeSlow(Math.max(CHUNK_BYTES, 2 * (written + bytes)));
  chunk.copy(grown, 0, start, at);
  chunk = grown;
  start = 0;
  at = written;
}

/** Writes ASCII text that is already JSON, such as braces and fixed field names. */
export function writeRaw(text: string): void {
  reserve(text.length);
  const target = chunk;
  let end = at;
  for (let i = 0; i < text.length; i++) target[end++] = text.charCodeAt(i);
  at = end;
}

/** The last text passed to `writeRawText`, with its bytes. */
let known = { text: '', bytes: new Uint8Array(0) };

/**
 * Like `writeRaw`, for any text. The last text is cached, because consecutive objects usually have the same
 * managedFields.
 */
export function writeRawText(text: string): void {
  if (known.text !== text) known = { text, bytes: Buffer.from(text) };
  const { bytes } = known;
  reserve(bytes.length);
  chunk.set(bytes, at);
  at += bytes.length;
}

export function writeJson(value: unknown): void {
  switch (typeof value) {
    case 'string':
      return writeString(value);
    case 'number':
      return writeNumber(value);
    case 'boolean':
      return writeRaw(value ? 'true' : 'false');
    case 'object':
      if (value === null) return writeRaw('null');
      if (Array.isArray(value)) return writeArray(value);
      return writeObject(value as Record<string, unknown>);
    default:
      if (isExact) throw notJson;
      return writeRaw('null'); // As JSON.stringify does with undefined among an array's items.
  }
}

function writeArray(items: readonly unknown[]): void {
  reserve(SLACK_BYTES);
  chunk[at++] = OPEN_BRACKET;
  for (let i = 0; i < items.length; i++) {
    if (i > 0) {
      reserve(1);
      chunk[at++] = COMMA;
    }
    writeJson(items[i]);
  }
  reserve(1);
  chunk[at++] = CLOSE_BRACKET;
}

function writeObject(object: Record<string, unknown>): void {
  if (isExact && !isPlain(object)) {
    if (object instanceof ExactNumber) return writeWithStringify(object);
    throw notJson;
  }
  const first = at - start;
  reserve(SLACK_BYTES);
  chunk[at++] = OPEN_BRACE;
  writeFields(object, first + 1);
  reserve(1);
  chunk[at++] = CLOSE_BRACE;
}

function isPlain(object: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(object);
  return prototype === Object.prototype || prototype === null;
}

/**
 * `emptyLength` is the result's length right after the opening brace. It determines whether a field needs a leading
 * comma.
 */
function writeFields(object: Record<string, unknown>, emptyLength: number): void {
  for (const key in object) {
    const value = object[key];
    if (value === undefined) continue;
    writeKey(key, at - start > emptyLength);
    writeJson(value);
  }
}

/** Writes `"key":`, preceded by a comma if `follows` is true. */
export function writeKey(key: string, follows: boolean): void {
  let bytes = knownKeys.get(key);
  if (!bytes) {
    bytes = Buffer.from(`${JSON.stringify(key)}:`);
    if (knownKeys.size < KNOWN_KEYS_MAX && bytes.length <= KNOWN_KEY_BYTES_MAX)
      knownKeys.set(key, Buffer.alloc(bytes.length, bytes)); // A pooled buffer would retain its whole pool.
  }
  reserve(bytes.length + SLACK_BYTES);
  const target = chunk;
  let end = at;
  if (follows) target[end++] = COMMA;
  for (let i = 0; i < bytes.length; i++) target[end++] = bytes[i]!;
  at = end;
}

function writeNumber(value: number): void {
  reserve(SLACK_BYTES);
  if (value >= 0 && value < 10 && Number.isInteger(value)) chunk[at++] = ZERO + value;
  else if (Number.isFinite(value)) writeRaw(String(value));
  else if (isExact) throw notJson;
  else writeRaw('null');
}

function writeString(text: string): void {
  const { length } = text;
  if (length > SHORT_LENGTH_MAX) return writeLong(text);
  reserve(length + SLACK_BYTES);
  const target = chunk;
  let end = at;
  target[end++] = QUOTE;
  for (let i = 0; i < length; i++) {
    const unit = text.charCodeAt(i);
    if (unit < SPACE || unit > TILDE || unit === QUOTE || unit === BACKSLASH) return writeWithStringify(text);
    target[end++] = unit;
  }
  target[end++] = QUOTE;
  at = end;
}

const needsEscaping = /[^\x20\x21\x23-\x5b\x5d-\x7e]/;

function writeLong(text: string): void {
  if (needsEscaping.test(text)) return writeWithStringify(text);
  reserve(text.length + SLACK_BYTES);
  chunk[at++] = QUOTE;
  at += chunk.write(text, at, 'latin1');
  chunk[at++] = QUOTE;
}

const GO_ESCAPES = /[<>&\u2028\u2029]/g;

/** Writes JSON like Go's encoder, which also escapes HTML special characters. */
export function writeAsGo(value: unknown): void {
  const escaped = (sign: string) => `\\u${sign.charCodeAt(0).toString(16).padStart(4, '0')}`;
  writeRawText(JSON.stringify(value).replace(GO_ESCAPES, escaped));
}

/** Writes with JSON.stringify, which handles escapes and is faster for large values. */
export function writeWithStringify(value: unknown): void {
  const text = JSON.stringify(value);
  // Counting the bytes costs as much as writing them, so count only if the worst case doesn't fit.
  if (at + BYTES_PER_UNIT_MAX * text.length > chunk.length) reserve(Buffer.byteLength(text));
  at += chunk.write(text, at);
}
