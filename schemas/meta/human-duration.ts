/** Ages as kubectl prints them. */

const SECOND_MS = 1_000;

/**
 * At most two units, coarser with age: `5s`, `3m20s`, `45m`, `7h15m`, `2d3h`, `5d`, `1y40d`, `9y`; `<invalid>` before
 * -1 s.
 */
export function humanDuration(ms: number): string {
  const seconds = Math.trunc(ms / SECOND_MS);
  if (seconds < -1) return '<invalid>';
  if (seconds < 0) return '0s';
  if (seconds < 120) return `${seconds}s`;
  const minutes = Math.trunc(seconds / 60);
  if (minutes < 10) return pair(minutes, 'm', seconds % 60, 's');
  if (minutes < 180) return `${minutes}m`;
  const hours = Math.trunc(minutes / 60);
  if (hours < 8) return pair(hours, 'h', minutes % 60, 'm');
  if (hours < 48) return `${hours}h`;
  if (hours < 192) return pair(Math.trunc(hours / 24), 'd', hours % 24, 'h');
  const days = Math.trunc(hours / 24);
  if (hours < 24 * 365 * 2) return `${days}d`;
  const years = Math.trunc(days / 365);
  return hours < 24 * 365 * 8 ? pair(years, 'y', days % 365, 'd') : `${years}y`;
}

function pair(first: number, firstUnit: string, second: number, secondUnit: string): string {
  return second === 0 ? `${first}${firstUnit}` : `${first}${firstUnit}${second}${secondUnit}`;
}

/** Formats the age of an API timestamp, or returns `<unknown>` if there is none. */
export function ageOf(time: string | null | undefined, nowMs: number): string {
  if (!time) return '<unknown>';
  return durationSince(Date.parse(time), nowMs);
}

/** As the current time, makes ages a placeholder with their start time, for tables that are kept and sorted. */
export const DEFERRED_NOW = Number.NEGATIVE_INFINITY;
const DEFERRED_AGE = /^(\d+ \()?\uffff(-?\d{1,16}|NaN)\uffff( ago\))?$/;

/** Table cells must format every duration that depends on the current time with this function or with `ageOf`. */
export function durationSince(startMs: number, nowMs: number): string {
  return nowMs === DEFERRED_NOW ? `\uffff${startMs}\uffff` : humanDuration(nowMs - startMs);
}

/** Parses a cell that was formatted with `DEFERRED_NOW`. Returns undefined if it is not an age. */
export function parseDeferredAge(
  cell: string,
): { sinceMs: number; before?: string; after?: string } | '<invalid>' | undefined {
  const [, before, start, after] = DEFERRED_AGE.exec(cell) ?? [];
  if (start === undefined) return undefined;
  return start === 'NaN' ? '<invalid>' : { sinceMs: Number(start), ...(before && after && { before, after }) };
}
