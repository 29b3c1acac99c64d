import { DataList } from './list-value.js';
import { DataMap } from './map-value.js';
import type { Value } from './value.js';

/** Converts untyped JSON. Whole numbers become ints, and other numbers doubles. */
export function plainValue(raw: unknown): Value {
  if (raw === null || raw === undefined) return null;
  if (typeof raw === 'string' || typeof raw === 'boolean') return raw;
  if (typeof raw === 'number') return Number.isInteger(raw) ? BigInt(raw) : raw;
  if (raw instanceof Number) return plainNumber(JSON.stringify(raw)); // An ExactNumber.
  if (Array.isArray(raw)) return new DataList(raw, plainValue);
  return new DataMap(raw as Record<string, unknown>, plainValue);
}

/** Converts a JSON number literal without losing digits of an integer. */
export function plainNumber(digits: string): Value {
  return /^-?\d+$/.test(digits) ? BigInt(digits) : Number(digits);
}
