/**
 * Debounce delays for large objects. The cost of a reconcile grows with the number of pods, so their changes are
 * batched.
 */
const SMALL = 20;
const PAUSE_MAX_MS = 1_000;

/** Returns the delay before the next reconcile: one millisecond per pod, and none for small objects. */
export const batchingDelayMs = (pods: number): number => (pods < SMALL ? 0 : Math.min(PAUSE_MAX_MS, pods));

const BRIEF_SMALL = 200;
const BRIEF_PODS_PER_MS = 25;

/**
 * A shorter delay, for reconciles that a rollout waits for. It is just long enough to limit reconciling to a tenth of
 * the time, however many pods change in sequence.
 */
export const shortBatchingDelayMs = (pods: number): number =>
  pods < BRIEF_SMALL ? 0 : Math.min(PAUSE_MAX_MS, pods / BRIEF_PODS_PER_MS);
