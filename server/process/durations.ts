/** Parses and formats durations such as 500ms, 10s and 2m. */
import { parseDurationMs } from '../../schemas/go/duration.js';

/** Throws a one-line Error if `text` is not a duration. */
export function durationMs(text: string): number {
  const ms = parseDurationMs(text.trim());
  if (ms === undefined)
    throw new Error(`${JSON.stringify(text)} is not a duration: use a value such as 500ms, 10s or 2m`);
  return ms;
}

export function durationText(ms: number): string {
  if (ms >= 60_000 && ms % 60_000 === 0) return `${ms / 60_000}m`;
  return ms >= 1_000 && ms % 100 === 0 ? `${ms / 1_000}s` : `${Math.round(ms)}ms`;
}
