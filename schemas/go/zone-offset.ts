/** UTC offsets of time zones, and the times at which they change. */

/** No zone changes its clocks and back again within a week. */
const STEP_MS = 7 * 86_400_000;
const SECOND_MS = 1_000;
/** A formatter takes some 50 kB. */
const FORMATS_MAX = 64;
const formats = new Map<string, Intl.DateTimeFormat>();

function formatOf(timeZone: string): Intl.DateTimeFormat {
  let format = formats.get(timeZone);
  if (!format) {
    const [oldest] = formats.keys();
    if (formats.size >= FORMATS_MAX && oldest !== undefined) formats.delete(oldest);
    format = new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' });
    formats.set(timeZone, format);
  }
  return format;
}

/** Whether the zone was used recently. Loading one takes longer than a hundred lookups. */
export const isZoneLoaded = (zone: string): boolean => formats.has(zone);

/** Whether `offsetAt` can resolve the name. This includes names that Go rejects. */
export function hasOffsets(zone: string): boolean {
  try {
    offsetAt(0, zone);
    return true;
  } catch {
    return false;
  }
}

/** Returns the zone's UTC offset in milliseconds. Throws a RangeError for an unknown zone. */
export function offsetAt(atMs: number, zone = 'UTC'): number {
  if (zone === 'UTC' || zone === 'Factory') return 0; // The database's placeholder zone is unknown to `Intl`.
  const [, sign, hours = 0, minutes = 0, seconds = 0] =
    /GMT([+-])(\d\d):(\d\d)(?::(\d\d))?$/.exec(formatOf(zone).format(atMs)) ?? [];
  const ms = ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * SECOND_MS;
  return sign === '-' ? -ms : ms;
}

/** Returns the first time after `afterMs`, up to `untilMs`, at which the zone's offset changes. */
export function firstOffsetChange(afterMs: number, untilMs: number, zone?: string): number | undefined {
  if (zone === undefined || zone === 'UTC') return undefined;
  const offsetMs = offsetAt(afterMs, zone);
  for (let fromMs = afterMs; fromMs < untilMs; fromMs += STEP_MS) {
    const toMs = Math.min(fromMs + STEP_MS, untilMs);
    if (offsetAt(toMs, zone) !== offsetMs) return changeWithin(fromMs, toMs, offsetMs, zone);
  }
  return undefined;
}

/** Binary search for the change. Offsets change only at whole seconds. */
function changeWithin(fromMs: number, toMs: number, offsetMs: number, zone: string): number {
  let [before, after] = [Math.floor(fromMs / SECOND_MS), Math.ceil(toMs / SECOND_MS)];
  while (after - before > 1) {
    const middle = Math.floor((before + after) / 2);
    if (offsetAt(middle * SECOND_MS, zone) === offsetMs) before = middle;
    else after = middle;
  }
  return after * SECOND_MS;
}
