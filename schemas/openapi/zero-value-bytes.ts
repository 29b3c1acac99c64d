/** `withZeroValues` for encoded objects. Lists and watches send every object through it, so it parses nothing. */
import type { KindDefinition } from '../kinds/kind.js';
import { bufferOf } from '../meta/buffer-of.js';
import { endOfMetadata, endOfObject, endOfString } from '../meta/canonical.js';
import { withZeroValues, type ZeroField, zeroFieldsOf } from './zero-values.js';

const [QUOTE, COMMA, OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT] = Buffer.from('",[]{}');
const METADATA = Buffer.from('metadata');

interface EncodedField {
  readonly field: ZeroField;
  readonly name: Buffer;
  /** Its bit in a set of the type's always-written fields, or 0. */
  readonly bit: number;
  /** `,"name":value` for the unset field. */
  readonly member: Buffer;
  type?: EncodedType;
}

interface EncodedType {
  /** Indexed by the length of the name. */
  readonly byLength: readonly (readonly EncodedField[] | undefined)[];
  readonly alwaysWritten: readonly EncodedField[];
}

/** Bytes to insert at an offset. */
type Insertion = readonly [at: number, bytes: Buffer];

const types = new Map<string, EncodedType>();

function encodedTypeOf(schema: string): EncodedType {
  const known = types.get(schema);
  if (known) return known;
  const [byLength, alwaysWritten]: [EncodedField[][], EncodedField[]] = [[], []];
  for (const field of zeroFieldsOf(schema)) {
    const { name, ref, unset } = field;
    const member = Buffer.from(`,"${name}":${JSON.stringify(ref ? withZeroValues(unset, ref) : unset)}`);
    const encoded = {
      field,
      name: Buffer.from(name),
      bit: unset === undefined ? 0 : 1 << alwaysWritten.length,
      member,
    };
    (byLength[name.length] ??= []).push(encoded);
    if (unset !== undefined) alwaysWritten.push(encoded);
  }
  types.set(schema, { byLength, alwaysWritten });
  return { byLength, alwaysWritten };
}

function isNameAt(json: Buffer, at: number, name: Buffer): boolean {
  for (let i = 0; i < name.length; i++) if (json[at + i] !== name[i]) return false;
  return json[at + name.length] === QUOTE;
}

function findField(
  json: Buffer,
  at: number,
  candidates: readonly EncodedField[] | undefined,
): EncodedField | undefined {
  if (candidates) for (const candidate of candidates) if (isNameAt(json, at, candidate.name)) return candidate;
  return undefined;
}

// Each function below takes the offset of a value's first byte, and returns the offset after its last.

function skipValue(json: Buffer, start: number): number {
  if (json[start] === QUOTE) return endOfString(json, start + 1) + 1;
  if (json[start] === OPEN_OBJECT || json[start] === OPEN_LIST) return endOfObject(json, start + 1) || json.length;
  let at = start + 1;
  while (at < json.length && json[at] !== COMMA && json[at] !== CLOSE_OBJECT && json[at] !== CLOSE_LIST) at++;
  return at;
}

function scanObject(json: Buffer, start: number, type: EncodedType, insertions: Insertion[]): number {
  if (json[start] !== OPEN_OBJECT) return skipValue(json, start);
  let present = 0;
  let at = start + 1;
  while (json[at] === QUOTE) {
    const nameEnd = endOfString(json, at + 1);
    const found = findField(json, at + 1, type.byLength[nameEnd - at - 1]);
    if (found) {
      present |= found.bit;
      at = scanField(json, nameEnd + 2, found, insertions);
    } else if (start === 0 && isNameAt(json, at + 1, METADATA)) at = endOfMetadata(json, nameEnd + 3) || json.length;
    else at = skipValue(json, nameEnd + 2);
    if (json[at] === COMMA) at++;
  }
  if (json[at] !== CLOSE_OBJECT) return json.length; // Damaged bytes are sent as they are.
  let isEmpty = at === start + 1;
  for (const { bit, member } of type.alwaysWritten) {
    if (present & bit) continue;
    insertions.push([at, isEmpty ? member.subarray(1) : member]);
    isEmpty = false;
  }
  return at + 1;
}

function scanField(json: Buffer, start: number, encoded: EncodedField, insertions: Insertion[]): number {
  const { ref, shape } = encoded.field;
  if (!ref) return skipValue(json, start);
  const type = (encoded.type ??= encodedTypeOf(ref));
  if (!shape) return scanObject(json, start, type, insertions);
  if (json[start] !== OPEN_LIST && json[start] !== OPEN_OBJECT) return skipValue(json, start);
  let at = start + 1;
  while (at < json.length && json[at] !== CLOSE_LIST && json[at] !== CLOSE_OBJECT) {
    if (json[start] === OPEN_OBJECT) at = endOfString(json, at + 1) + 2;
    at = scanObject(json, at, type, insertions);
    if (json[at] === COMMA) at++;
  }
  return at + 1;
}

/** `bytes` is the JSON of an object, without whitespace. Returns `bytes` itself if no field is missing. */
export function bytesWithZeroValues(bytes: Uint8Array, kind: Pick<KindDefinition, 'schema' | 'custom'>): Uint8Array {
  if (kind.custom || zeroFieldsOf(kind.schema).length === 0) return bytes;
  const json = bufferOf(bytes);
  const insertions: Insertion[] = [];
  scanObject(json, 0, encodedTypeOf(kind.schema), insertions);
  if (insertions.length === 0) return bytes;
  let added = insertions.reduce((sum, [, member]) => sum + member.length, 0);
  const filled = Buffer.allocUnsafe(json.length + added);
  filled.set(json);
  // Moving the parts back to front needs no view of each part.
  let end = json.length;
  for (const [at, member] of insertions.reverse()) {
    filled.copyWithin(at + added, at, end);
    added -= member.length;
    filled.set(member, at + added);
    end = at;
  }
  return filled;
}
