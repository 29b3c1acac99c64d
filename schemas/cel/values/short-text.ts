import { typeNameOf } from './type-name.js';
import { Uint, type Value } from './value.js';

/** Formats a simple value for an error message. Other values are shown by their type name. */
export function shortText(value: Value): string {
  if (value instanceof Uint) return String(value.value);
  return typeof value === 'object' && value !== null ? typeNameOf(value) : String(value);
}
