/** Finds out whether JSON.parse lost anything: it silently keeps only the last of two equal keys, and it rounds long numbers. */
import { api } from '../limits.js';
import { quotesIn } from './count-quotes.js';

/**
 * The number of keys and texts in a value that JSON.parse made, each of which takes two quotes in JSON. NaN if a number may have lost digits.
 * Throws RangeError if the value is too deep.
 */
export function quotedIn(value: unknown, depth = 0): number {
  if (typeof value === 'string') return 1;
  if (typeof value === 'number') return isExact(value) ? 0 : Number.NaN;
  if (typeof value !== 'object' || value === null) return 0;
  if (depth >= api.anyDepthMax) throw new RangeError('exceeded max depth');
  let quoted = 0;
  if (Array.isArray(value)) {
    for (const item of value) quoted += quotedIn(item, depth + 1);
    return quoted;
  }
  for (const key in value) quoted += 1 + quotedIn((value as Record<string, unknown>)[key], depth + 1);
  return quoted;
}

/** Integers beyond are read as a double that may be another number. */
export const isExact = (value: number): boolean => value <= Number.MAX_SAFE_INTEGER && value >= Number.MIN_SAFE_INTEGER;

/** Whether the value of a JSON text, with so many keys and texts in it (see quotedIn), has everything that the text has. */
export const isWhole = (quoted: number, bytes: Uint8Array): boolean => quoted * 2 === quotesIn(bytes);
