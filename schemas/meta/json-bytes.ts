/**
 * JSON of plain data, written straight into bytes: what `Buffer.from(JSON.stringify(value))` makes, without the text in between. That is the faster way for a few small
 * fields, and can refuse what JSON doesn't have.
 *
 * JSON.parse would round numbers like 9223372036854775807. What has such a number in it ends with a space, which JSON allows and `parseWritten` looks for: so it costs
 * nothing where there is none.
 */
import { ExactNumber } from '../openapi/exact-number.js';
import { parseSlowly } from '../encoding/slow-json.js';

/** Results share chunks of this size, so that few allocations serve many objects. Whoever keeps a result for long should copy it. */
const CHUNK_BYTES = 64 * 1024;
/** A chunk's end is given up when less than this is left of it. */
const ROOM_BYTES_MIN = 8 * 1024;
/** Below this a loop over the characters beats a call of the engine's. */
const SHORT_LENGTH_MAX = 40;
/** Keys come from clients too: what is kept of them is bounded. */
const KNOWN_KEYS_MAX = 4_096;
/** UTF-8 needs at most so many for each of a text's UTF-16 units. */
const BYTES_PER_UNIT_MAX = 3;
/** Quotes, a comma, a brace; a number's digits. */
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
/** Where the result that is being written begins, and where it goes on. */
let start = 0;
let at = 0;

/** How many numbers that a double would round had been written before this result. */
let exactBefore = 0;

/** Whether to refuse what would come back as something else. */
let isExact = false;

const knownKeys = new Map<string, Uint8Array>();

/** The bytes are those of `JSON.stringify` for whatever JSON.parse can make, and for fields that are undefined (left out). */
export function jsonBytes(value: unknown): Buffer {
  beginJson();
  writeJson(value);
  return endJson();
}

/** The same, or undefined for what JSON would not bring back as it is: bytes, numbers that aren't finite, objects of classes. */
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

/** The value of a text that was written here, with all digits of its numbers. Throws SyntaxError. */
export const parseWritten = (text: string): unknown =>
  text.endsWith(EXACT_END) ? parseSlowly(text).value : (JSON.parse(text) as unknown);

class NotJsonError extends Error {
  override readonly name = 'NotJsonError';
}

const notJson = new NotJsonError('no JSON');

/** Begins a result; one at a time. */
export function beginJson(): void {
  if (chunk.length - at < ROOM_BYTES_MIN) {
    chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES);
    at = 0;
  }
  start = at;
  exactBefore = ExactNumber.written;
}

/** The result since `beginJson`. */
export function endJson(): Buffer {
  if (ExactNumber.written !== exactBefore) writeRaw(EXACT_END);
  return chunk.subarray(start, at);
}

/** Makes room for `bytes` more; a result that outgrows its chunk moves to one of its own. */
function reserve(bytes: number): void {
  if (at + bytes <= chunk.length) return;
  const written = at - start;
  const grown = Buffer.allocUnsafeSlow(Math.max(CHUNK_BYTES, 2 * (written + bytes)));
  chunk.copy(grown, 0, start, at);
  chunk = grown;
  start = 0;
  at = written;
}

/** Text that is JSON already: braces, names of fixed fields. ASCII. */
export function writeRaw(text: string): void {
  reserve(text.length);
  const target = chunk;
  let end = at;
  for (let i = 0; i < text.length; i++) target[end++] = text.charCodeAt(i);
  at = end;
}

/** The last text that `writeRawText` was given. */
let known = { text: '', bytes: new Uint8Array(0) };

/** The same for any text. It is usually the same as last time: the managedFields of objects that are written one after the other. */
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
    if (object instanceof ExactNumber) return writeByEngine(object);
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

/** `emptyLength`: the result's length if nothing was written between the braces; a field that follows another begins with a comma. */
function writeFields(object: Record<string, unknown>, emptyLength: number): void {
  for (const key in object) {
    const value = object[key];
    if (value === undefined) continue;
    writeKey(key, at - start > emptyLength);
    writeJson(value);
  }
}

/** `"key":`, after a comma if another field came before it. */
export function writeKey(key: string, follows: boolean): void {
  let bytes = knownKeys.get(key);
  if (!bytes) {
    bytes = Buffer.from(`${JSON.stringify(key)}:`);
    if (knownKeys.size < KNOWN_KEYS_MAX) knownKeys.set(key, bytes);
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
    if (unit < SPACE || unit > TILDE || unit === QUOTE || unit === BACKSLASH) return writeByEngine(text);
    target[end++] = unit;
  }
  target[end++] = QUOTE;
  at = end;
}

const needsMore = /[^\x20\x21\x23-\x5b\x5d-\x7e]/;

function writeLong(text: string): void {
  if (needsMore.test(text)) return writeByEngine(text);
  reserve(text.length + SLACK_BYTES);
  chunk[at++] = QUOTE;
  at += chunk.write(text, at, 'latin1');
  chunk[at++] = QUOTE;
}

const GO_ESCAPES = /[<>&\u2028\u2029]/g;

/** The same as Go's encoder writes it, which also escapes what HTML takes for markup. */
export function writeAsGo(value: unknown): void {
  const escaped = (sign: string) => `\\u${sign.charCodeAt(0).toString(16).padStart(4, '0')}`;
  writeRawText(JSON.stringify(value).replace(GO_ESCAPES, escaped));
}

/** The engine's encoder knows the escapes, and is the faster one for large parts of objects. */
export function writeByEngine(value: unknown): void {
  const text = JSON.stringify(value);
  // To count the bytes costs as much as to write them, so it is done only where the most that they can be doesn't fit.
  if (at + BYTES_PER_UNIT_MAX * text.length > chunk.length) reserve(Buffer.byteLength(text));
  at += chunk.write(text, at);
}
