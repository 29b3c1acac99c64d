/** Reads a container's log from the files of a CRI runtime, which has no call for it. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { BusStream } from '../../bus/stream.js';
import { type Clock, sleep } from '../../runtime/process/clock.js';
import { type LogOptions, streamChannel } from '../../schemas/messages/node-link.js';
import { FULL, HEADER_BYTES, linesOf, STDERR, STREAM_AT, TAG_AT, timeAt } from '../log-files/cri-text.js';
import { decodeCri } from '../log-files/decode-cri.js';
import { type FilePosition, RotatedFileReader } from '../log-files/rotated-file-reader.js';
import type { LogFile, LogRange } from '../containers/container-runtime.js';
import {
  LineJoiner,
  type LogEntry,
  LogFormatter,
  type LogLine,
  sinceMsOf,
  timestampOf,
} from '../containers/log-lines.js';
import { findTailStart } from './log-tail.js';

export interface LogSource {
  readonly file: LogFile;
  readonly clock: Clock;
  /** Whether the container may still write. */
  readonly isLive: () => boolean;
}

const FOLLOW_POLL_MS = 100;

/** Yields the log in the archive's CRI text, in buffers of its own. */
async function* readText(
  { file, clock, isLive }: LogSource,
  { from, follow }: { readonly from?: FilePosition | undefined; readonly follow: boolean },
  signal: AbortSignal,
): AsyncGenerator<Buffer> {
  const reader = new RotatedFileReader(file, from);
  try {
    while (!signal.aborted) {
      const isLast = !follow || !isLive();
      reader.refresh();
      for (let chunk = reader.read(false); chunk && !signal.aborted; chunk = reader.read(false)) {
        yield Buffer.from(decodeCri(chunk.lines).text);
        await nextTurn();
      }
      if (isLast) return;
      await sleep(clock, FOLLOW_POLL_MS, signal).catch(() => {});
    }
  } finally {
    reader.close();
  }
}

export async function* readLog(
  source: LogSource,
  { since = '', follow }: LogRange,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  for await (const text of readText(source, { follow }, signal))
    yield Buffer.concat([...linesOf(text)].filter((record) => timeAt(record, 0) >= since));
}

const entryOf = (record: Buffer): LogEntry => ({
  source: record[STREAM_AT] === STDERR ? 'stderr' : 'stdout',
  timestamp: timeAt(record, 0),
  data: record.subarray(HEADER_BYTES, record[TAG_AT] === FULL ? undefined : -1),
});

/** Resolves at the end of the log (with `follow`, when the container exits) or when the client disconnects. */
export async function writeLog(source: LogSource, options: LogOptions, stream: BusStream): Promise<void> {
  const { tailLines, follow, timestamps, limitBytes, stream: wanted = 'All' } = options;
  const stopped = new AbortController();
  void stream.closed.then(() => stopped.abort());
  const isWanted = (name: LogEntry['source']) => wanted === 'All' || wanted.toLowerCase() === name;
  const sinceMs = sinceMsOf(options, source.clock.now());
  const formatter = new LogFormatter({
    since: sinceMs === undefined ? undefined : timestampOf(sinceMs),
    timestamps,
    limitBytes,
  });
  const send = async (lines: readonly LogLine[]) => {
    const bytes = formatter.format(lines);
    if (bytes.length > 0 && !stopped.signal.aborted) await stream.write(streamChannel.data, bytes);
  };
  if (tailLines === 0 && !follow) return;
  const from = tailLines === undefined ? undefined : await findTailStart(source.file, tailLines, isWanted);
  const joiner = new LineJoiner();
  for await (const text of readText(source, { from, follow }, stopped.signal)) {
    const entries = Array.from(linesOf(text), entryOf).filter((entry) => isWanted(entry.source));
    await send(entries.flatMap((entry) => joiner.push(entry) ?? []));
    if (formatter.full) return;
  }
  await send(joiner.flush());
}
