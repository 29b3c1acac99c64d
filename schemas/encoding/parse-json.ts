/** Parses JSON without losing what JSON.parse loses: duplicate keys and the digits of long numbers. */
import { isLossless, countStrings } from '../json/json-losses.js';
import { type ParsedText, parseSlowly } from '../json/slow-json.js';
import { bufferOf } from '../meta/buffer-of.js';

const none: string[] = [];

/** Throws JsonSyntaxError. The slow parser runs only if JSON.parse failed or lost data. */
export function parseJson(bytes: Uint8Array): ParsedText {
  const text = textOf(bytes);
  try {
    const value: unknown = JSON.parse(text);
    if (isLossless(countStrings(value), bytes)) return { value, duplicates: none };
  } catch {
    // Malformed or too deeply nested. The slow parser produces the error message.
  }
  return parseSlowly(text);
}

/**
 * Returns the result of JSON.parse, which the caller must confirm with `isLossless`, or undefined for malformed JSON.
 */
export function parseFast(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(textOf(bytes));
  } catch {
    return undefined;
  }
}

const textOf = (bytes: Uint8Array): string => bufferOf(bytes).toString();
