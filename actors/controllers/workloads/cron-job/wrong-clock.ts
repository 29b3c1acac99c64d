/** Recognises times that were recorded while the clock was ahead. They would stop a CronJob until they are reached. */

/** A clock that is set back by less than this repeats no run. */
const SKEW_MAX_MS = 3_600_000;

/** Returns `timeMs`, or undefined if it lies implausibly far in the future. */
export const plausibleTime = (timeMs: number | undefined, nowMs: number): number | undefined =>
  timeMs !== undefined && timeMs <= nowMs + SKEW_MAX_MS ? timeMs : undefined;
