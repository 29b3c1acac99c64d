/** Slow start: batches of 1, 2, 4, …, so that a rejection by a quota or webhook costs one call, not a thousand. */

/**
 * The capacity of one commit. A larger batch would delay other writers, and its garbage would outlive the young
 * generation.
 */
const BATCH_MAX = 128;

/**
 * Calls `make` for 0 to count-1 in parallel batches that double in size, up to 128. Stops after the first batch with a
 * failure. Returns the number of successes and the first error.
 */
export async function slowStart(
  count: number,
  make: (ordinal: number) => Promise<void>,
): Promise<{ created: number; error: unknown }> {
  let created = 0;
  let next = 0;
  let size = 1;
  const whole = Math.floor(count); // A fractional count would make the loop endless.
  while (next < whole) {
    const batch = Array.from({ length: Math.min(size, whole - next) }, () => make(next++));
    const results = await Promise.allSettled(batch);
    const failed = results.find((result) => result.status === 'rejected');
    created += results.filter((result) => result.status === 'fulfilled').length;
    if (failed) return { created, error: failed.reason };
    size = Math.min(2 * size, BATCH_MAX);
  }
  return { created, error: undefined };
}
