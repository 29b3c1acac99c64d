/** The server that listens on every port of a simulated pod. */
import type { BusStream } from '../../bus/stream.js';
import { streamChannel } from '../../schemas/messages/node-link.js';

/** The length of the HTTP request that begins with `first`, or 0 if it announces no body. */
function requestLength(first: Uint8Array): number {
  const head = /^[^]*?\r\n\r\n/.exec(Buffer.from(first).toString('latin1'))?.[0] ?? '';
  const bodyLength = /^content-length: *(\d+)/im.exec(head)?.[1];
  return bodyLength === undefined ? 0 : head.length + Number(bodyLength);
}

/**
 * Replies to the first bytes received with a one-line HTTP response and closes. It first reads a body of known length,
 * because a client that is still sending would get a broken pipe instead of the response.
 */
export async function serveHttp(pod: string, port: number, stream: BusStream): Promise<void> {
  let unread: number | undefined;
  for await (const frame of stream.frames) {
    if (frame.data.length === 0) break;
    unread = (unread ?? requestLength(frame.data)) - frame.data.length;
    if (unread > 0) continue;
    const body = `simulated pod ${pod} port ${port}\n`;
    const head = `HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nContent-Length: ${body.length}\r\nConnection: close\r\n\r\n`;
    await stream.write(streamChannel.data, Buffer.from(head + body));
    break;
  }
  stream.end(streamChannel.data);
}
