/** Carries a UDP flow over a stream, each datagram behind its length. */
import type { Duplex } from 'node:stream';
import { framed, messagesIn } from '../../../../../node-agent/dns/tcp-frames.js';

/** Datagrams beyond this backlog are dropped, as on a congested link. */
const BACKLOG_BYTES_MAX = 128 * 1_024;

export function sendDatagram(stream: Duplex, datagram: Buffer): void {
  if (stream.writable && stream.writableLength < BACKLOG_BYTES_MAX) stream.write(framed(datagram));
}

/** Resolves when the stream has ended, and destroys it. Never rejects. */
export async function receiveDatagrams(
  stream: Duplex,
  send: (datagram: Buffer, done: () => void) => void,
): Promise<void> {
  try {
    for await (const datagram of messagesIn(stream)) await new Promise<void>((resolve) => send(datagram, resolve));
  } catch {
    // The flow was reset, or its socket is closed.
  }
  stream.destroy();
}
