/** Reads a container's log through the engine's API as CRI text, for an agent that cannot read Docker's files. */
import type { Readable } from 'node:stream';
import type { LogRange } from '../container-runtime.js';
import type { Engine } from './engine.js';
import type { LogEntry } from '../log-lines.js';
import { entryParser } from './log-entries.js';
import { unixTimeOf } from './logs.js';

const TIME_LENGTH = '2026-01-02T03:04:05.000000006Z'.length;
const NEWLINE = Buffer.from('\n');

function criLineOf({ timestamp, source, data }: LogEntry): Buffer[] {
  if (timestamp.length !== TIME_LENGTH) return [];
  const isFull = data.at(-1) === NEWLINE[0];
  return [Buffer.from(`${timestamp} ${source} ${isFull ? 'F' : 'P'} `), data, ...(isFull ? [] : [NEWLINE])];
}

/** Ends without output if the container does not exist. */
export async function* readCriLog(
  engine: Engine,
  id: string,
  { since, follow }: LogRange,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const found = await engine.find((docker) => docker.getContainer(id).inspect());
  if (!found) return;
  const parser = entryParser(found.Config.Tty);
  const query = {
    follow,
    timestamps: true,
    stdout: true,
    stderr: !found.Config.Tty,
    ...(since && { since: unixTimeOf(since) }),
  };
  const response = await engine.read(`/containers/${id}/logs`, query, signal);
  try {
    for await (const chunk of response as Readable)
      yield Buffer.concat(parser.push(chunk as Buffer).flatMap(criLineOf));
  } finally {
    response.destroy();
  }
}
