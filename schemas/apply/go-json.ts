/**
 * Serializes JSON as Go's encoder does: with sorted keys, and escaping some characters that JSON.stringify does not.
 */
import { isJsonObject } from '../patch/json-value.js';

const plainText = /^[\w ./-]*$/;

export function goJson(value: unknown): string {
  if (typeof value === 'string' && plainText.test(value)) return `"${value}"`;
  return sortedJson(value).replace(
    /[<>&\u2028\u2029]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** Equal objects yield the same string, whatever the order of their fields. */
export const sortedJson = (value: unknown): string => JSON.stringify(sortKeys(value));

function sortKeys(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sortKeys);
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(
    Object.keys(value)
      .sort()
      .map((key) => [key, sortKeys(value[key])]),
  );
}
