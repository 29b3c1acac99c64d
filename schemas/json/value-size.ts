/** Measures a parsed value. Most work on an object grows with the number of its values, not with its bytes. */
import { BadRequestError } from '../errors.js';
import { api } from '../limits.js';

export interface ValueSize {
  /** Scalars, lists and objects at any depth. */
  values: number;
  /** The items of long lists and maps, which are sorted, merged and compared with each other. */
  longItems: number;
  /** The length of all keys and strings. */
  characters: number;
}

/** Decoders refuse less, but a JSON patch can nest a value in itself. */
const DEPTH_MAX = 2 * api.anyDepthMax;
const SHORT_LENGTH_MAX = 128;

export const noSize = (): ValueSize => ({ values: 0, longItems: 0, characters: 0 });

/** Adds to `size`. Throws BadRequestError if the value is nested too deeply. */
export function sizeOf(value: unknown, size = noSize(), depth = 0): ValueSize {
  size.values++;
  if (typeof value === 'string') size.characters += value.length;
  if (typeof value !== 'object' || value === null) return size;
  if (depth > DEPTH_MAX) throw new BadRequestError('exceeded max depth');
  let items = 0;
  if (Array.isArray(value)) for (; items < value.length; items++) sizeOf(value[items], size, depth + 1);
  else
    for (const key in value) {
      items++;
      size.characters += key.length;
      sizeOf((value as Record<string, unknown>)[key], size, depth + 1);
    }
  if (items > SHORT_LENGTH_MAX) size.longItems += items;
  return size;
}
