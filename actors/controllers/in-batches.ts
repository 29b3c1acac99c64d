/** Limits how many writes a reconcile has in flight. */
import { StatusError } from '../../schemas/errors.js';
const BATCH_MAX = 128;

/** Whether a write failed because of its object, as with a policy or a webhook, and not because of an outage or load. */
export const concernsOneObject = (error: unknown): error is StatusError =>
  error instanceof StatusError && error.code <= 500 && error.code !== 429;

/**
 * Calls `act` for each item, one parallel batch at a time, and then rejects with the first error. An error that does not
 * concern just one object also cancels the later batches.
 */
export async function inBatches<T>(items: readonly T[], act: (item: T) => Promise<unknown>): Promise<void> {
  const errors: unknown[] = [];
  for (let i = 0; i < items.length && errors.every(concernsOneObject); i += BATCH_MAX) {
    const results = await Promise.allSettled(items.slice(i, i + BATCH_MAX).map(act));
    for (const result of results) if (result.status === 'rejected') errors.push(result.reason);
  }
  if (errors.length > 0) throw errors[0];
}
