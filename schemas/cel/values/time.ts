import { parseDurationNanos } from '../../go/duration.js';
import { parseInstant } from '../../go/time.js';
import { Failure } from './failure.js';
import { toInt } from './numbers.js';
import { Duration, Timestamp } from './value.js';

const SECOND = 1_000_000_000n;
/** Bounds the time spent parsing, which is not charged by length. */
const TEXT_MAX = 4_096;
const EARLIEST = -62_135_596_800; // 0001-01-01T00:00:00Z
const LATEST = 253_402_300_799; // 9999-12-31T23:59:59Z

/** Parses Go's format (`1h30m`, `-1.5s`). Returns undefined if the text is invalid or overflows int64 nanoseconds. */
export function parseDuration(text: string): Duration | undefined {
  const nanos = text.length > TEXT_MAX ? undefined : parseDurationNanos(text);
  return typeof nanos === 'bigint' ? new Duration(nanos) : undefined;
}

/** `5400s`, `0.001s`. */
export function formatDuration({ nanos }: Duration): string {
  const size = nanos < 0n ? -nanos : nanos;
  const fraction = String(size % SECOND)
    .padStart(9, '0')
    .replace(/0+$/, '');
  return `${nanos < 0n ? '-' : ''}${size / SECOND}${fraction && `.${fraction}`}s`;
}

/**
 * Parses RFC 3339. Returns undefined for invalid text or dates (February 30). Throws a Failure outside the years 1 to
 * 9999.
 */
export function parseTimestamp(text: string): Timestamp | undefined {
  const instant = text.length > TEXT_MAX ? undefined : parseInstant(text);
  return typeof instant === 'object'
    ? checkedTimestamp(instant.seconds, instant.nanos, instant.offsetSeconds)
    : undefined;
}

/** Throws a Failure outside of the years 1 to 9999. */
export function checkedTimestamp(seconds: number, nanos: number, offset = 0): Timestamp {
  if (seconds < EARLIEST || seconds > LATEST) throw new Failure('timestamp overflow');
  return new Timestamp(seconds, nanos, offset);
}

/** Formats as RFC 3339 in the timestamp's original zone, with only as many fractional digits as needed. */
export function formatTimestamp({ seconds, nanos, offsetSeconds }: Timestamp): string {
  const local = new Date((seconds + offsetSeconds) * 1000).toISOString();
  const text = local.startsWith('+') || local.startsWith('-') ? local.slice(3, 22) : local.slice(0, 19);
  const fraction = nanos ? `.${String(nanos).padStart(9, '0').replace(/0+$/, '')}` : '';
  return `${text}${fraction}${zoneText(offsetSeconds)}`;
}

function zoneText(offsetSeconds: number): string {
  if (offsetSeconds === 0) return 'Z';
  const minutes = Math.floor(Math.abs(offsetSeconds) / 60);
  const two = (value: number) => String(value).padStart(2, '0');
  return `${offsetSeconds < 0 ? '-' : '+'}${two(Math.floor(minutes / 60))}:${two(minutes % 60)}`;
}

/** Throws a Failure outside of the years 1 to 9999. */
export function addDuration(time: Timestamp, by: Duration): Timestamp {
  const nanos = BigInt(time.nanos) + by.nanos;
  const rest = ((nanos % SECOND) + SECOND) % SECOND;
  return checkedTimestamp(time.seconds + Number((nanos - rest) / SECOND), Number(rest), time.offsetSeconds);
}

/** Throws a Failure if the result overflows int64 nanoseconds. */
export function durationBetween(from: Timestamp, to: Timestamp): Duration {
  return new Duration(toInt(BigInt(to.seconds - from.seconds) * SECOND + BigInt(to.nanos - from.nanos)));
}
