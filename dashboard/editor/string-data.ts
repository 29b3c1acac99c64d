/** A Secret's `stringData` is another way to write its `data`, so both must be merged and compared as one. Pure. */
import { isJsonObject, type JsonObject } from '../../schemas/patch/json-value.js';
import type { Conflict } from '../../schemas/patch/three-way-merge.js';
import { decodeBase64, encodeBase64 } from '../data/base64-text.js';

/** Empty for other kinds, and for fields of the wrong type, which the server then reports. */
function plainEntriesOf({ apiVersion, kind, data, stringData }: JsonObject): [string, string][] {
  if (apiVersion !== 'v1' || kind !== 'Secret' || !isJsonObject(stringData) || !isJsonObject(data ?? {})) return [];
  const entries = Object.entries(stringData).map(([key, text]): [string, unknown] => [key, text ?? '']);
  return entries.every((entry): entry is [string, string] => typeof entry[1] === 'string') ? entries : [];
}

export const plainKeysOf = (written: JsonObject): string[] => plainEntriesOf(written).map(([key]) => key);

/** Moves `stringData` into `data`, as the server does. */
export function withoutStringData(written: JsonObject): JsonObject {
  const encoded = plainEntriesOf(written).map(([key, text]) => [key, encodeBase64(text)]);
  if (encoded.length === 0) return written;
  const { stringData: _moved, ...rest } = written;
  return { ...rest, data: { ...(written['data'] as JsonObject | undefined), ...Object.fromEntries(encoded) } };
}

/** Undefined for a removed or binary value. */
function textOf(base64: unknown): string | undefined {
  const decoded = typeof base64 === 'string' ? decodeBase64(base64) : undefined;
  return typeof decoded === 'string' ? decoded : undefined;
}

/** Shows the values of `keys` as the user wrote them: as text under `stringData`. */
export function withStringData(stored: JsonObject, keys: readonly string[]): JsonObject {
  if (keys.length === 0 || !isJsonObject(stored['data'])) return stored;
  const { plain = [], encoded = [] } = Object.groupBy(Object.entries(stored['data']), ([key, value]) =>
    keys.includes(key) && textOf(value) !== undefined ? 'plain' : 'encoded',
  );
  const { data: _split, ...rest } = stored;
  return {
    ...rest,
    ...(encoded.length > 0 && { data: Object.fromEntries(encoded) }),
    ...(plain.length > 0 && { stringData: Object.fromEntries(plain.map(([key, value]) => [key, textOf(value)])) }),
  };
}

/** Likewise for a conflict about one of `keys`. */
export function asPlainConflict(conflict: Conflict, keys: readonly string[]): Conflict {
  const key = keys.find((each) => conflict.path === `data.${each}`);
  if (key === undefined) return conflict;
  const { mine, theirs } = conflict;
  return { ...conflict, path: `stringData.${key}`, mine: textOf(mine), theirs: textOf(theirs) ?? theirs };
}
