/** Slow start: batches of 1, 2, 4, …, so that a refusal (quota, webhook) costs one call and not a thousand. */

/** What one commit holds. A larger batch would keep everybody else waiting for its turn, and its garbage would outlive the young collections. */
const BATCH_MAX = 128;

/**
 * Calls `make` for 0…count-1, each batch in parallel and twice as large as the last, up to 128. Stops after the first batch with a failure.
 * Answers how many succeeded, and the first error.
 */
export async function slowStart(
  count: number,
  make: (ordinal: number) => Promise<void>,
): Promise<{ made: number; error: unknown }> {
  let made = 0;
  let next = 0;
  let size = 1;
  const whole = Math.floor(count); // A part of a call would never be made, and waited for without end.
  while (next < whole) {
    const batch = Array.from({ length: Math.min(size, whole - next) }, () => make(next++));
    const results = await Promise.allSettled(batch);
    const failed = results.find((result) => result.status === 'rejected');
    made += results.filter((result) => result.status === 'fulfilled').length;
    if (failed) return { made, error: failed.reason };
    size = Math.min(2 * size, BATCH_MAX);
  }
  return { made, error: undefined };
}
