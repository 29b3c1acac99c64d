/** Decompresses and validates the lines that an agent sends. An agent may be malicious. */
import { zstdDecompressSync } from 'node:zlib';
import { BadRequestError } from '../../../schemas/errors.js';
import { batchLimits, isLineTime, type LogStream, type ShippedLine } from '../../../schemas/log-sinks/log-batch.js';
import { validateLogSource } from '../../../schemas/messages/node-link-check.js';

/** Goes into a bulk request without escaping. */
const LINE_ID = /^[\w.+-]{1,64}$/;
/** Every document of a bulk request repeats its source's fields. */
const SOURCE_LENGTH_MAX = 32 * 1024;

function isLine(line: unknown): line is ShippedLine {
  if (!Array.isArray(line)) return false;
  const [id, time, isStderr, text] = line as unknown[];
  return (
    typeof id === 'string' &&
    typeof time === 'string' &&
    typeof text === 'string' &&
    (isStderr === 0 || isStderr === 1) &&
    LINE_ID.test(id) &&
    isLineTime(time)
  );
}

function parse(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(zstdDecompressSync(bytes, { maxOutputLength: batchLimits.jsonBytesMax }).toString());
  } catch {
    throw new BadRequestError(
      `streams must be at most ${batchLimits.jsonBytesMax} bytes of JSON, compressed with zstd`,
    );
  }
}

/** Throws BadRequestError. */
export function decodeStreams(bytes: Uint8Array): LogStream[] {
  const streams = parse(bytes);
  if (!Array.isArray(streams) || streams.length > batchLimits.streamsMax)
    throw new BadRequestError(`streams must be a list of at most ${batchLimits.streamsMax} items`);
  let count = 0;
  return streams.map((stream: { source?: unknown; lines?: unknown } | null) => {
    const source = validateLogSource(stream?.source);
    if (JSON.stringify(source).length > SOURCE_LENGTH_MAX) throw new BadRequestError('a source is too large');
    const lines = stream?.lines;
    if (!Array.isArray(lines) || (count += lines.length) > batchLimits.linesMax || !lines.every(isLine))
      throw new BadRequestError(`a batch must have at most ${batchLimits.linesMax} valid lines`);
    return { source, lines };
  });
}
