import type { ObjectKey } from '../../../../../schemas/meta/object.js';

/**
 * Autoscalers that an earlier release stored but never ran may all rescale at once, so their first evaluations are
 * staggered within this period.
 */
const STAGGER_PERIOD_MS = 5 * 60_000;
const STAGGER_STEP_MAX_MS = 1_000;

/** Returns the delay of each first evaluation, in milliseconds. */
export function staggerUntouched(keys: readonly ObjectKey[]): [ObjectKey, number][] {
  const stepMs = Math.min(STAGGER_STEP_MAX_MS, STAGGER_PERIOD_MS / keys.length);
  return keys.map((key, i) => [key, i * stepMs]);
}
