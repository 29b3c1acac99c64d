/** The API's two timestamp formats. All timestamps in objects are written by this file. */
import { parseRfc3339 } from '../go/time.js';

/**
 * Slots in the caches below, which are indexed by second because the objects handled at one time share a few
 * timestamps. Must be a power of two.
 */
const CACHE_SLOTS = 64;

const written = Array.from({ length: CACHE_SLOTS }, () => ({ second: Number.NaN, text: '' }));

/** metav1.Time: `2006-01-02T15:04:05Z`, whole seconds (rounded down). */
export function formatTime(epochMs: number): string {
  const second = Math.floor(epochMs / 1000);
  const slot = second & (CACHE_SLOTS - 1);
  const known = written[slot]!;
  if (known.second === second) return known.text;
  const text = `${new Date(epochMs).toISOString().slice(0, 19)}Z`;
  written[slot] = { second, text };
  return text;
}

/** metav1.MicroTime: exactly six fractional digits. */
export function formatMicroTime(epochMs: number): string {
  return `${new Date(epochMs).toISOString().slice(0, 23)}000Z`;
}

const parseCache = Array.from({ length: CACHE_SLOTS }, () => ({ text: '', epochMs: Number.NaN }));
/** Offsets in an API timestamp of the minute's last digit and the two digits of the seconds. */
const [minuteAt, tensAt, onesAt] = [15, 17, 18] as const;

/** Returns milliseconds since the epoch, or NaN if the text is not RFC 3339. */
export function parseTime(text: string): number {
  const seconds = text.charCodeAt(minuteAt) * 60 + text.charCodeAt(tensAt) * 10 + text.charCodeAt(onesAt);
  const slot = seconds & (CACHE_SLOTS - 1);
  const known = parseCache[slot]!;
  if (known.text === text) return known.epochMs;
  const epochMs = parseRfc3339(text) ?? Number.NaN;
  parseCache[slot] = { text, epochMs };
  return epochMs;
}
