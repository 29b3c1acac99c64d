/** Reads the INFO line with which a NATS server opens each connection, before any TLS handshake. */
import { on } from 'node:events';
import type { Duplex } from 'node:stream';
import type { ServerInfo } from '@nats-io/nats-core';

export interface Greeting {
  readonly info: ServerInfo;
  /** With its line end. */
  readonly line: Buffer;
  /** What has arrived behind the line. */
  readonly rest: Buffer;
}

/** Enough for the addresses of several thousand servers. */
const LINE_BYTES_MAX = 256 * 1_024;
const LINE_END = '\r\n';

/** Leaves the stream paused. Rejects if it closes first, if `signal` aborts, or if the peer is no NATS server. */
export async function readGreeting(stream: Duplex, signal: AbortSignal): Promise<Greeting> {
  let received = Buffer.alloc(0);
  for await (const [chunk] of on(stream, 'data', { signal, close: ['close'] })) {
    received = Buffer.concat([received, chunk as Buffer]);
    const end = received.indexOf(LINE_END);
    if (end < 0 && received.length <= LINE_BYTES_MAX) continue;
    stream.pause();
    const line = received.subarray(0, end + LINE_END.length);
    return { info: parseInfo(line.toString()), line, rest: received.subarray(line.length) };
  }
  throw new Error('the connection was closed');
}

function parseInfo(line: string): ServerInfo {
  const json = /^INFO\s+(\{.*)/is.exec(line)?.[1];
  try {
    return JSON.parse(json ?? '') as ServerInfo;
  } catch {
    throw new Error('unexpected response from server');
  }
}
