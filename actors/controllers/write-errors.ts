/** Classifies and formats the errors of controller writes. */
import { StatusError } from '../../schemas/errors.js';

const GONE = [404, 409];

/**
 * Returns whether the write succeeded. Errors with one of `codes`, by default NotFound and Conflict, are ignored,
 * because a deleted or changed object needs no further action.
 */
export async function unlessGone(write: Promise<unknown>, codes: readonly number[] = GONE): Promise<boolean> {
  try {
    await write;
    return true;
  } catch (error) {
    if (error instanceof StatusError && codes.includes(error.code)) return false;
    throw error;
  }
}

/** Whether the error results from a race with another writer, which the next reconcile resolves. */
export function isRoutine(error: unknown): boolean {
  return error instanceof StatusError && GONE.includes(error.code);
}

export function isAlreadyExists(error: unknown): boolean {
  return error instanceof StatusError && error.reason === 'AlreadyExists';
}

/** Whether a create was rejected because the namespace is terminating, in which case it is no longer needed. */
export function isNamespaceTerminating(error: unknown): boolean {
  return (
    error instanceof StatusError &&
    error.details?.causes?.some(({ reason }) => reason === 'NamespaceTerminating') === true
  );
}

/** Returns an error's message for display to users. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : JSON.stringify(error);
}
