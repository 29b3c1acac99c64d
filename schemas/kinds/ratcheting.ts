/**
 * Validation ratcheting for built-in kinds. A rule that has become stricter refuses new values only, so that a stored
 * object which breaks it can still be updated, and its finalizers removed.
 */
import type { FieldError } from '../errors.js';

const ratchetedErrors = new WeakSet<FieldError>();

/** Marks an error that an update may keep if the stored object has it too. */
export function ratcheted(error: FieldError): FieldError {
  ratchetedErrors.add(error);
  return error;
}

/** The message has the value. Indexes are left out, so that the value may move within its list. */
const identityOf = ({ field, message }: FieldError): string => `${field.replace(/\[\d+\]/g, '[]')}: ${message}`;

/** Drops the marked errors that the stored object has too. `storedErrors` is called only if an error is marked. */
export function dropStoredErrors(errors: FieldError[], storedErrors: () => readonly FieldError[]): FieldError[] {
  if (!errors.some((error) => ratchetedErrors.has(error))) return errors;
  const stored = new Set(storedErrors().map(identityOf));
  return errors.filter((error) => !ratchetedErrors.has(error) || !stored.has(identityOf(error)));
}
