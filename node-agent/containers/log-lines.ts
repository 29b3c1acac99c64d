/**
 * Reassembles log entries into lines. Runtimes split lines at 16 kB and timestamp each piece, whereas Kubernetes counts
 * whole lines, with the time of their first piece.
 */
import type { LogOptions } from '../../schemas/messages/node-link.js';

/** One entry as the runtime stored it: a whole line, or a piece of one without a newline. */
export interface LogEntry {
  readonly source: 'stdout' | 'stderr';
  /** RFC 3339 with nine fractional digits in UTC, so that strings sort chronologically. */
  readonly timestamp: string;
  readonly data: Buffer;
}

export type LogLine = LogEntry;

const NEWLINE = 10;
/** A longer line is emitted in pieces. */
const LINE_BYTES_MAX = 1_048_576;

export function sinceMsOf({ sinceSeconds, sinceTime }: LogOptions, now: number): number | undefined {
  if (sinceSeconds !== undefined) return now - sinceSeconds * 1000;
  return sinceTime === undefined ? undefined : Date.parse(sinceTime);
}

/** Formats a time like an entry's timestamp. */
export const timestampOf = (ms: number): string => `${new Date(ms).toISOString().slice(0, 23)}000000Z`;

function endsLine({ data }: LogEntry): boolean {
  return data.at(-1) === NEWLINE;
}

/** Joins entries into lines, separately for stdout and stderr because their pieces may interleave. */
export class LineJoiner {
  private readonly open = new Map<string, { timestamp: string; pieces: Buffer[]; bytes: number }>();

  push(entry: LogEntry): LogLine | undefined {
    const open = this.open.get(entry.source);
    if (!open && endsLine(entry)) return entry;
    const line = open ?? { timestamp: entry.timestamp, pieces: [], bytes: 0 };
    line.pieces.push(entry.data);
    line.bytes += entry.data.length;
    this.open.set(entry.source, line);
    return endsLine(entry) || line.bytes >= LINE_BYTES_MAX ? this.take(entry.source) : undefined;
  }

  /** Returns the unterminated lines at the end of the log. */
  flush(): LogLine[] {
    return [...this.open.keys()].map((source) => this.take(source as LogEntry['source']));
  }

  private take(source: LogEntry['source']): LogLine {
    const { timestamp = '', pieces = [] } = this.open.get(source) ?? {};
    this.open.delete(source);
    return { source, timestamp, data: Buffer.concat(pieces) };
  }
}

/** Formats lines for a client, applying `since`, `timestamps` and `limitBytes`. */
export class LogFormatter {
  private left: number;
  private lineCount = 0;
  private range = { start: 0, end: Number.POSITIVE_INFINITY };

  constructor(private readonly options: { since?: string; timestamps: boolean; limitBytes?: number }) {
    this.left = options.limitBytes ?? Number.POSITIVE_INFINITY;
  }

  /** Drops the lines before the index `start`, and those from `end` on. */
  selectLines(start: number, end: number): void {
    this.range = { start, end };
  }

  /** True once `limitBytes` or the last selected line has been reached. */
  get full(): boolean {
    return this.left <= 0 || this.lineCount >= this.range.end;
  }

  format(lines: readonly LogLine[]): Buffer {
    const parts: Buffer[] = [];
    for (const { timestamp, data } of lines) {
      const index = this.lineCount++;
      if (index < this.range.start || index >= this.range.end) continue;
      if (this.options.since !== undefined && timestamp < this.options.since) continue;
      if (this.options.timestamps) parts.push(Buffer.from(`${timestamp} `));
      parts.push(data);
    }
    const bytes = Buffer.concat(parts);
    const cut = bytes.length > this.left ? bytes.subarray(0, this.left) : bytes;
    this.left -= cut.length;
    return cut;
  }
}
