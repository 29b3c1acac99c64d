/**
 * The CRI log format as the archive stores it: `TIME stdout F text`. The time has a fixed width, so the text of every
 * line starts at the same column.
 */
export const NEWLINE = 10;
export const TIME_BYTES = 30;
/** The letter that tells `stdout` from `stderr`. */
export const STREAM_AT = 34;
/** `F` ends a line, and `P` marks a piece that the stream's next record continues. */
export const TAG_AT = 38;
export const HEADER_BYTES = 40;
export const STDERR = 'e'.charCodeAt(0);
export const PARTIAL = 'P'.charCodeAt(0);
export const FULL = 'F'.charCodeAt(0);

/** The size and time range of some records. */
export interface Extent {
  readonly bytes: number;
  readonly lines: number;
  /** The earliest and the latest time. The two streams' records are not strictly in order. */
  readonly since: string;
  readonly until: string;
}

export const timeAt = (text: Buffer, start: number): string => text.toString('latin1', start, start + TIME_BYTES);

function compareTimes(text: Buffer, a: number, b: number): number {
  for (let i = 0; i < TIME_BYTES; i++) {
    const difference = text[a + i]! - text[b + i]!;
    if (difference !== 0) return difference;
  }
  return 0;
}

/** `text` must be one or more whole lines. */
export function extentOf(text: Buffer): Extent {
  let [lines, earliest, latest] = [0, 0, 0];
  for (let at = 0; at < text.length; at = text.indexOf(NEWLINE, at) + 1 || text.length) {
    lines++;
    if (compareTimes(text, at, latest) >= 0) latest = at;
    else if (compareTimes(text, at, earliest) < 0) earliest = at;
  }
  return { bytes: text.length, lines, since: timeAt(text, earliest), until: timeAt(text, latest) };
}

export const earlier = (a: string, b: string): string => (a < b ? a : b);
export const later = (a: string, b: string): string => (a > b ? a : b);

export function joinExtents(a: Extent | undefined, b: Extent): Extent {
  if (!a) return b;
  const [since, until] = [earlier(a.since, b.since), later(a.until, b.until)];
  return { bytes: a.bytes + b.bytes, lines: a.lines + b.lines, since, until };
}

/** Yields each line with its newline. */
export function* linesOf(text: Buffer): Generator<Buffer> {
  for (let at = 0; at < text.length;) {
    const end = text.indexOf(NEWLINE, at) + 1 || text.length;
    yield text.subarray(at, end);
    at = end;
  }
}
