import { parseDurationMs } from '../go/duration.js';

const DAY_MS = 86_400_000;

/** Parses a Go duration that may start with whole days, such as `7d` or `1d12h`. Returns undefined if it is invalid. */
export function parseLongDurationMs(text: string): number | undefined {
  const [, days, rest] = /^(\d{1,4})d(\d.*)?$/.exec(text) ?? [];
  if (days === undefined) return parseDurationMs(text);
  const restMs = rest === undefined ? 0 : parseDurationMs(rest);
  return restMs === undefined ? undefined : Number(days) * DAY_MS + restMs;
}
