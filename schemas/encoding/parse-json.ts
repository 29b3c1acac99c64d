/** JSON bytes to a value, without losing what JSON.parse loses: duplicate keys and digits of long numbers. */
import { isWhole, quotedIn } from './json-losses.js';
import { type ParsedText, parseSlowly } from './slow-json.js';
import { bufferOf } from '../meta/buffer-of.js';

const none: string[] = [];

/** Throws JsonSyntaxError. The slow parser runs only where JSON.parse failed or lost something. */
export function parseJson(bytes: Uint8Array): ParsedText {
  const text = textOf(bytes);
  try {
    const value: unknown = JSON.parse(text);
    if (isWhole(quotedIn(value), bytes)) return { value, duplicates: none };
  } catch {
    // Malformed, or too deep to count: the slow parser finds the words for it.
  }
  return parseSlowly(text);
}

/** What JSON.parse makes of the bytes, which isWhole() must confirm; undefined if they are malformed. */
export function parseHastily(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(textOf(bytes));
  } catch {
    return undefined;
  }
}

const textOf = (bytes: Uint8Array): string => bufferOf(bytes).toString();
