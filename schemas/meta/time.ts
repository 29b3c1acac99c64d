/** The two time formats of the API. Nothing else in Troupe writes a time into an object. */
import { parseRfc3339 } from '../go/time.js';

/** What was asked for last, by what differs most between times: the objects of a moment have a few seconds among them. A power of two. */
const KEPT = 64;

const written = Array.from({ length: KEPT }, () => ({ second: Number.NaN, text: '' }));

/** metav1.Time: `2006-01-02T15:04:05Z`, whole seconds (rounded down). */
export function formatTime(epochMs: number): string {
  const second = Math.floor(epochMs / 1000);
  const slot = second & (KEPT - 1);
  const known = written[slot]!;
  if (known.second === second) return known.text;
  const text = `${new Date(epochMs).toISOString().slice(0, 19)}Z`;
  written[slot] = { second, text };
  return text;
}

/** metav1.MicroTime: exactly six digits of fraction. */
export function formatMicroTime(epochMs: number): string {
  return `${new Date(epochMs).toISOString().slice(0, 23)}000Z`;
}

const parsed = Array.from({ length: KEPT }, () => ({ text: '', epochMs: Number.NaN }));
/** Where a time of the API has the last digit of its minute, and its seconds. */
const [minuteAt, tensAt, onesAt] = [15, 17, 18] as const;

/** Milliseconds since the epoch; NaN for what is not RFC 3339. */
export function parseTime(text: string): number {
  const seconds = text.charCodeAt(minuteAt) * 60 + text.charCodeAt(tensAt) * 10 + text.charCodeAt(onesAt);
  const slot = seconds & (KEPT - 1);
  const known = parsed[slot]!;
  if (known.text === text) return known.epochMs;
  const epochMs = parseRfc3339(text) ?? Number.NaN;
  parsed[slot] = { text, epochMs };
  return epochMs;
}
