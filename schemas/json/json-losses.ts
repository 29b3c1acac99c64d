/** Detects whether JSON.parse lost data: it silently keeps only the last of two equal keys, and rounds long numbers. */
import { api } from '../limits.js';
import { countQuotes } from './count-quotes.js';

/**
 * Counts the keys and strings in a parsed value, each of which has two quotes in the JSON. Returns NaN if a number may
 * have lost digits. Throws RangeError if the value is nested too deeply.
 */
export function countStrings(value: unknown, depth = 0): number {
  if (typeof value === 'string') return 1;
  if (typeof value === 'number') return isExact(value) ? 0 : Number.NaN;
  if (typeof value !== 'object' || value === null) return 0;
  if (depth >= api.anyDepthMax) throw new RangeError('exceeded max depth');
  let quoted = 0;
  if (Array.isArray(value)) {
    for (const item of value) quoted += countStrings(item, depth + 1);
    return quoted;
  }
  for (const key in value) quoted += 1 + countStrings((value as Record<string, unknown>)[key], depth + 1);
  return quoted;
}

/** Integers outside this range may have been rounded. */
export const isExact = (value: number): boolean => value <= Number.MAX_SAFE_INTEGER && value >= Number.MIN_SAFE_INTEGER;

/** Whether parsing lost nothing, given the number of keys and strings in the parsed value (see `countStrings`). */
export const isLossless = (quoted: number, bytes: Uint8Array): boolean => quoted * 2 === countQuotes(bytes);
