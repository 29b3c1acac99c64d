/** Splits the log that Docker's API sends into entries. */
import type { LogEntry } from '../log-lines.js';
import { FrameParser, type OutputFrame } from './frames.js';

const NEWLINE = 10;
const PIECE_BYTES = 16_384;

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
