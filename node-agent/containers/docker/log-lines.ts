/**
 * Reassembles Docker's log entries into lines. Docker splits lines at 16 kB and timestamps each piece, whereas
 * Kubernetes counts whole lines, with the time of their first piece.
 */
import { FrameParser, type OutputFrame } from './frames.js';

/** One entry as Docker stored it: a whole line, or a piece of one without a newline. */
export interface LogEntry {
  readonly source: OutputFrame['source'];
  /** RFC 3339 with nine fractional digits, as Docker writes it, so that strings sort chronologically. */
  readonly timestamp: string;
  readonly data: Buffer;
}

export type LogLine = LogEntry;

const NEWLINE = 10;
const PIECE_BYTES = 16_384;
/** A longer line is emitted in pieces. */
const LINE_BYTES_MAX = 1_048_576;

/** Podman reports the machine's local time, such as `2026-01-02T04:04:05.000000006+01:00`. */
function inUtc(timestamp: string): string {
  const ms = timestamp.endsWith('Z') ? Number.NaN : Date.parse(timestamp);
  return Number.isNaN(ms) ? timestamp : `${new Date(ms).toISOString().slice(0, 19)}${timestamp.slice(19, 29)}Z`;
}

/** Parses `timestamp text`. Entries without a timestamp (from some log drivers) sort before all others. */
function entryOf(source: OutputFrame['source'], bytes: Buffer): LogEntry {
  const space = bytes.subarray(0, 40).indexOf(32);
  if (space < 20) return { source, timestamp: '', data: bytes };
  return { source, timestamp: inUtc(bytes.toString('latin1', 0, space)), data: bytes.subarray(space + 1) };
}

/** A terminal's log is not framed, so an entry ends at its newline or after 16 kB. */
class TerminalEntries {
  private rest: Buffer = Buffer.alloc(0);

  push(chunk: Buffer): LogEntry[] {
    let buffer = this.rest.length ? Buffer.concat([this.rest, chunk]) : chunk;
    const entries: LogEntry[] = [];
    for (;;) {
      const textStart = buffer.indexOf(32) + 1;
      if (textStart === 0) break;
      const newline = buffer.indexOf(NEWLINE, textStart);
      const complete = newline >= 0 && newline - textStart < PIECE_BYTES;
      const end = complete ? newline + 1 : textStart + PIECE_BYTES;
      if (buffer.length < end) break;
      entries.push(entryOf('stdout', buffer.subarray(0, end)));
      buffer = buffer.subarray(end);
    }
    this.rest = buffer;
    return entries;
  }
}

class FramedEntries {
  private readonly frames = new FrameParser();

  push(chunk: Buffer): LogEntry[] {
    return this.frames.push(chunk).map(({ source, data }) => entryOf(source, data));
  }
}

/** Returns a parser from chunks of the engine's response to entries. */
export function entryParser(tty: boolean): { push(chunk: Buffer): LogEntry[] } {
  return tty ? new TerminalEntries() : new FramedEntries();
}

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

  constructor(private readonly options: { since?: string; timestamps: boolean; limitBytes?: number }) {
    this.left = options.limitBytes ?? Number.POSITIVE_INFINITY;
  }

  /** True once `limitBytes` has been reached. */
  get full(): boolean {
    return this.left <= 0;
  }

  format(lines: readonly LogLine[]): Buffer {
    const parts: Buffer[] = [];
    for (const { timestamp, data } of lines) {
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
