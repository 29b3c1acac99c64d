/** Parses a watch response, which has one JSON document per line. */
import type { Readable } from 'node:stream';
import { splitLines } from '../schemas/encoding/split-lines.js';

export interface WatchEvent<T> {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK' | 'ERROR';
  readonly object: T;
}

export async function* jsonLines<T>(stream: Readable): AsyncGenerator<T> {
  for await (const line of splitLines(stream.setEncoding('utf8'))) yield JSON.parse(line) as T;
}
