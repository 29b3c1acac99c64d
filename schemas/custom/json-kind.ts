/** Classifies JSON values. */
import { isInt64 } from '../json/exact-number.js';

/** Bit flags, so that a schema type can accept several kinds. */
export const TEXT = 1;
export const WHOLE = 2;
export const FRACTION = 4;
export const BOOLEAN = 8;
export const LIST = 16;
export const OBJECT = 32;

/** The kind of any JSON value except null. */
export function kindOf(value: unknown): number {
  switch (typeof value) {
    case 'string':
      return TEXT;
    case 'number':
      return numberKind(value);
    case 'boolean':
      return BOOLEAN;
    default:
      if (Array.isArray(value)) return LIST;
      return value instanceof Number ? numberKind(value) : OBJECT;
  }
}

/** Go decodes a number that does not fit an int64 as a float. */
const numberKind = (value: unknown): number => (isInt64(value) ? WHOLE : FRACTION);
