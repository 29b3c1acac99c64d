/** Checks of the values that an extension's code passes to the SDK. */
import type { Duration } from '../definitions/context.js';
import type { Scoring } from '../definitions/scoring.js';

const UNIT_MS = { days: 86_400_000, hours: 3_600_000, minutes: 60_000, seconds: 1_000 };

export function rejectUnknownFields(value: unknown, known: readonly string[], what: string): void {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new Error(`${what} must be an object with the fields ${known.join(', ')}`);
  const unknown = Object.keys(value).find((field) => !known.includes(field));
  if (unknown !== undefined)
    throw new Error(`${what} has the unknown field ${JSON.stringify(unknown)}; its fields are ${known.join(', ')}`);
}

export const validSecondsOf = ({ validFor = { minutes: 15 } }: Scoring): number =>
  Math.round(millisecondsOf(validFor, 'validFor') / 1_000);

/** Throws for a missing number, which would otherwise make a timer due at once. */
export function millisecondsOf(duration: Duration, what: string): number {
  rejectUnknownFields(duration, Object.keys(UNIT_MS), what);
  const parts = Object.entries(duration) as [keyof Duration, number][];
  if (parts.length === 0 || parts.some(([, count]) => !Number.isFinite(count) || count < 0))
    throw new Error(`${what} must be a duration such as { minutes: 5 }, with numbers that are not negative`);
  return parts.reduce((sum, [unit, count]) => sum + count * UNIT_MS[unit], 0);
}
