/** Limits how many writes a reconcile has in flight. */
const BATCH_MAX = 128;

/** Calls `act` for each item, one parallel batch at a time. Rejects with the first error once its batch settles. */
export async function inBatches<T>(items: readonly T[], act: (item: T) => Promise<unknown>): Promise<void> {
  for (let i = 0; i < items.length; i += BATCH_MAX) {
    const results = await Promise.allSettled(items.slice(i, i + BATCH_MAX).map(act));
    const failed = results.find((result) => result.status === 'rejected');
    if (failed) throw failed.reason;
  }
}
