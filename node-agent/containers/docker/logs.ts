/**
 * Streams container logs from Docker with Kubernetes' semantics for tail, since, timestamps and limitBytes. A whole log
 * is never held in memory.
 */
import type { Readable } from 'node:stream';
import type { BusStream } from '../../../bus/stream.js';
import type { Clock } from '../../../runtime/process/clock.js';
import { type LogOptions, streamChannel } from '../../../schemas/messages/node-link.js';
import { RuntimeError } from '../container-runtime.js';
import type { Engine } from './engine.js';
import { LineJoiner, type LogEntry, LogFormatter, type LogLine, sinceMsOf, timestampOf } from '../log-lines.js';
import { entryParser } from './log-entries.js';

/** Pieces from before `since` are needed to tell when a split line began. */
const SINCE_MARGIN_MS = 5_000;
const TAIL_EXTRA_ENTRIES = 16;
const TAIL_GROWTH = 8;
const LINES_PER_WRITE = 256;
/** A larger window is read twice instead of held: once to count its lines, and once to send them. */
const WINDOW_BYTES_MAX = 4 * 1_048_576;
/** The memory of an entry besides its text. */
const ENTRY_BYTES = 200;

interface Query {
  readonly follow: boolean;
  readonly tail?: number;
  /** In Docker's format: fractional seconds. */
  readonly since?: string;
}

/** The end of the history that was already sent. A follow that starts here skips the entries up to this position. */
interface Position {
  readonly timestamp: string;
  readonly entriesThen: number;
}

/** The last entries of a log. */
interface Window {
  /** The wanted lines, or undefined if the window was too large to hold. */
  readonly tail: readonly LogLine[] | undefined;
  readonly lineCount: number;
  readonly firstTimestamp: string | undefined;
  readonly position: Position | undefined;
  readonly enough: boolean;
}

/** `2026-01-02T03:04:05.000000006Z` → `1767323045.000000006`. */
export function unixTimeOf(timestamp: string): string {
  return `${Math.floor(Date.parse(timestamp) / 1000)}.${timestamp.slice(20, 29)}`;
}

export class DockerLogs {
  constructor(
    private readonly engine: Engine,
    private readonly clock: Clock,
  ) {}

  /**
   * Resolves at the end of the log (with `follow`, when the container exits) or when the client disconnects. Throws
   * RuntimeError.
   */
  async write(id: string, options: LogOptions, stream: BusStream): Promise<void> {
    const found = await this.engine.find((docker) => docker.getContainer(id).inspect());
    if (!found) throw new RuntimeError('not-found', `container ${id} no longer exists`);
    const reader = new LogReader(this.engine, id, found.Config.Tty, options, stream);
    const sinceMs = sinceMsOf(options, this.clock.now());
    const since = sinceMs === undefined ? undefined : timestampOf(sinceMs);
    const formatter = new LogFormatter({ since, timestamps: options.timestamps, limitBytes: options.limitBytes });
    try {
      if (options.tailLines === undefined) {
        const from = sinceMs === undefined ? undefined : String(Math.max(0, sinceMs - SINCE_MARGIN_MS) / 1000);
        return await reader.copy({ follow: options.follow, since: from }, formatter);
      }
      await this.writeTail(reader, options.tailLines, options.follow, formatter);
    } finally {
      reader.close();
    }
  }

  private async writeTail(reader: LogReader, lines: number, follow: boolean, formatter: LogFormatter): Promise<void> {
    if (lines <= 0) return follow ? reader.copy({ follow, tail: 0 }, formatter) : undefined;
    const { tail, lineCount, firstTimestamp, position } = await reader.tail(lines);
    if (!tail) {
      formatter.selectLines(lineCount - lines, follow ? Number.POSITIVE_INFINITY : lineCount);
      return reader.copy({ follow, since: firstTimestamp ? unixTimeOf(firstTimestamp) : undefined }, formatter);
    }
    for (let i = 0; i < tail.length; i += LINES_PER_WRITE) {
      await reader.send(formatter.format(tail.slice(i, i + LINES_PER_WRITE)));
    }
    if (!follow || formatter.full) return;
    await reader.copy({ follow, since: position && unixTimeOf(position.timestamp) }, formatter, position);
  }
}

class LogReader {
  private readonly stopped = new AbortController();

  constructor(
    private readonly engine: Engine,
    private readonly id: string,
    private readonly tty: boolean,
    private readonly options: LogOptions,
    private readonly stream: BusStream,
  ) {
    void stream.closed.then(() => this.stopped.abort());
  }

  close(): void {
    this.stopped.abort();
  }

  async send(bytes: Buffer): Promise<void> {
    if (bytes.length && !this.stopped.signal.aborted) await this.stream.write(streamChannel.data, bytes);
  }

  /** Copies entries until the log ends or the limit is reached, skipping those that were already sent. */
  async copy(query: Query, formatter: LogFormatter, position?: Position): Promise<void> {
    const joiner = new LineJoiner();
    let skip = position?.entriesThen ?? 0;
    for await (const entries of this.entries(query)) {
      const lines: LogLine[] = [];
      for (const entry of entries) {
        if (position && skip > 0 && entry.timestamp <= position.timestamp) {
          skip--;
          continue;
        }
        const line = joiner.push(entry);
        if (line) lines.push(line);
      }
      await this.send(formatter.format(lines));
      if (formatter.full) return;
    }
    await this.send(formatter.format(joiner.flush()));
  }

  /**
   * Returns the last lines. Docker counts pieces, so the request grows until it has enough whole lines or the whole
   * log.
   */
  async tail(lines: number): Promise<Window> {
    for (let entryCount = 2 * lines + TAIL_EXTRA_ENTRIES; ; entryCount *= TAIL_GROWTH) {
      const window = await this.window(lines, entryCount);
      if (window.enough || this.stopped.signal.aborted) return window;
    }
  }

  private async window(lines: number, entryCount: number): Promise<Window> {
    const joiner = new LineJoiner();
    const held: LogLine[] = [];
    let entries = 0;
    let position: Position | undefined;
    let first: LogEntry | undefined;
    let lineCount = 0;
    let bytes = 0;
    for await (const batch of this.entries({ follow: false, tail: entryCount })) {
      for (const entry of batch) {
        entries++;
        bytes += ENTRY_BYTES + entry.data.length;
        first ??= entry;
        position = {
          timestamp: entry.timestamp,
          entriesThen: position?.timestamp === entry.timestamp ? position.entriesThen + 1 : 1,
        };
        const line = joiner.push(entry);
        if (!line) continue;
        lineCount++;
        if (bytes <= WINDOW_BYTES_MAX) held.push(line);
      }
    }
    const unfinished = joiner.flush();
    lineCount += unfinished.length;
    const tail = bytes <= WINDOW_BYTES_MAX ? [...held, ...unfinished].slice(-lines) : undefined;
    // The first line of a window may be incomplete, so it counts only if the window holds the whole log.
    const enough = entries < entryCount || lineCount > lines;
    return { tail, lineCount, firstTimestamp: first?.timestamp, position, enough };
  }

  private async *entries({ follow, tail, since }: Query): AsyncGenerator<LogEntry[]> {
    const { stream = 'All' } = this.options;
    const parser = entryParser(this.tty);
    const answer = await this.engine.read(
      `/containers/${this.id}/logs`,
      {
        follow,
        timestamps: true,
        stdout: stream !== 'Stderr',
        stderr: stream !== 'Stdout' && !this.tty,
        ...(tail === undefined ? {} : { tail: String(tail) }),
        ...(since === undefined ? {} : { since }),
      },
      this.stopped.signal,
    );
    try {
      for await (const chunk of answer as Readable) yield parser.push(chunk as Buffer);
    } catch (error) {
      if (!this.stopped.signal.aborted) throw new RuntimeError('unavailable', (error as Error).message);
    } finally {
      answer.destroy();
    }
  }
}
