/** Constructors for field errors with Kubernetes' messages. As `FieldError` requires, the messages exclude the path. */
import type { FieldError } from '../errors.js';
import { quoted } from '../go/quote.js';
import { truncate } from '../text/truncate.js';
import { goFloat } from './go-float.js';

/** A string, or a cheap object that is converted to a string only when an error is reported. */
export type FieldPath = string | { toString(): string };

/** A long value can have an error for each of its parts, and each error quotes it. */
const SHOWN_LENGTH_MAX = 4_096;

const longTexts = new WeakMap<object, string>();

function formatObject(value: object): string {
  const text = longTexts.get(value) ?? truncate(JSON.stringify(value), SHOWN_LENGTH_MAX);
  if (text.length > SHOWN_LENGTH_MAX) longTexts.set(value, text);
  return text;
}

function formatValue(value: unknown): string {
  if (value === undefined || value === null) return 'null';
  if (typeof value === 'string') return quoted(truncate(value, SHOWN_LENGTH_MAX));
  if (typeof value === 'number') return Number.isInteger(value) ? String(value) : goFloat(value);
  return typeof value === 'object' ? formatObject(value) : String(value as number | bigint | boolean);
}

function fieldError(reason: string, path: FieldPath, head: string, detail: string): FieldError {
  return { reason, field: String(path), message: detail ? `${head}: ${detail}` : head };
}

export function required(path: FieldPath, detail = ''): FieldError {
  return fieldError('FieldValueRequired', path, 'Required value', detail);
}

export function invalid(path: FieldPath, value: unknown, detail: string): FieldError {
  return fieldError('FieldValueInvalid', path, `Invalid value: ${formatValue(value)}`, detail);
}

/** For an invalid combination of fields. The value is not shown. */
export function invalidTogether(path: FieldPath, detail: string): FieldError {
  return fieldError('FieldValueInvalid', path, 'Invalid value', detail);
}

/** For a value that could not be validated. */
export function internal(path: FieldPath, detail: string): FieldError {
  return fieldError('InternalError', path, 'Internal error', detail);
}

/** The wrong JSON type, found after decoding. */
export function typeInvalid(path: FieldPath, value: unknown, detail: string): FieldError {
  return fieldError('FieldValueTypeInvalid', path, `Invalid value: ${formatValue(value)}`, detail);
}

/** `supported` is shown in the order given; Kubernetes sorts it at most call sites. */
export function notSupported(path: FieldPath, value: unknown, supported: readonly string[]): FieldError {
  const detail = supported.length > 0 ? `supported values: ${supported.map(quoted).join(', ')}` : '';
  return fieldError('FieldValueNotSupported', path, `Unsupported value: ${formatValue(value)}`, detail);
}

export function notFound(path: FieldPath, value: unknown): FieldError {
  return fieldError('FieldValueNotFound', path, `Not found: ${formatValue(value)}`, '');
}

export function duplicate(path: FieldPath, value: unknown): FieldError {
  return fieldError('FieldValueDuplicate', path, `Duplicate value: ${formatValue(value)}`, '');
}

export function forbidden(path: FieldPath, detail: string): FieldError {
  return fieldError('FieldValueForbidden', path, 'Forbidden', detail);
}

/** A negative `bytesMax` omits the limit from the message. */
export function tooLong(path: FieldPath, _value: unknown, bytesMax: number): FieldError {
  const detail =
    bytesMax >= 0 ? `may not be more than ${bytesMax} ${bytesMax === 1 ? 'byte' : 'bytes'}` : 'value is too long';
  return fieldError('FieldValueTooLong', path, 'Too long', detail);
}

export function tooMany(path: FieldPath, actual: number, itemsMax: number): FieldError {
  const items = itemsMax === 1 ? 'item' : 'items';
  return fieldError('FieldValueTooMany', path, `Too many: ${actual}`, `must have at most ${itemsMax} ${items}`);
}

/** Adds one `invalid` error per message. Allocates nothing if there are none. */
export function pushInvalid(errors: FieldError[], path: FieldPath, value: unknown, messages: readonly string[]): void {
  for (const message of messages) errors.push(invalid(path, value, message));
}

export const IMMUTABLE = 'field is immutable';
