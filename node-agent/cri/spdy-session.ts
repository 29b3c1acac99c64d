/**
 * A SPDY client for the streaming server of a CRI runtime. Its WebSocket protocol cannot close stdin alone, which piped
 * input needs. The server's Go library has no flow control, so the socket's own provides the backpressure.
 */
import { request } from 'node:http';
import type { Socket } from 'node:net';
import { FrameParser } from '../../runtime/spdy/frame-parser.js';
import { dataFrame, frameFlag, frameType, pingFrame, synStreamFrame } from '../../runtime/spdy/frames.js';
import { HeaderBlockWriter } from '../../runtime/spdy/header-block.js';
import { RuntimeError } from '../containers/container-runtime.js';

const UPGRADE_MS = 30_000;

/** A stream's next data, or its end. */
export interface Received {
  readonly stream: number;
  readonly data: Buffer;
  readonly isLast: boolean;
}

export class SpdySession {
  readonly #headers = new HeaderBlockWriter();
  readonly #replies = new Map<number, () => void>();
  #nextId = 1;

  private constructor(private readonly socket: Socket) {
    socket.setNoDelay(true).setTimeout(0);
    socket.on('error', () => {}); // An error shows as the end of `received`.
  }

  /** Throws RuntimeError. */
  static open(url: string, protocol: string): Promise<SpdySession> {
    return new Promise((resolve, reject) => {
      const fail = (reason: string) =>
        reject(new RuntimeError('invalid', `failed to reach the runtime's streaming server: ${reason}`));
      if (!url.startsWith('http://')) return fail('it must use plain HTTP on the loopback address');
      const headers = { connection: 'Upgrade', upgrade: 'SPDY/3.1', 'x-stream-protocol-version': protocol };
      const upgrade = request(url, { method: 'POST', headers, agent: false, timeout: UPGRADE_MS });
      upgrade.once('upgrade', (_, socket, head) => {
        if (head.length > 0) socket.unshift(head);
        resolve(new SpdySession(socket));
      });
      upgrade.once('response', (response) => upgrade.destroy(new Error(`status ${response.statusCode}`)));
      upgrade.once('timeout', () => upgrade.destroy(new Error('timed out')));
      upgrade.on('error', ({ message }) => fail(message)).end();
    });
  }

  /** The server drops data that arrives before it has `accepted` the stream, which only `received` notices. */
  openStream(headers: Readonly<Record<string, string>>): { readonly id: number; readonly accepted: Promise<void> } {
    const id = this.#nextId;
    this.#nextId += 2;
    this.socket.write(synStreamFrame(id, this.#headers.write(new Map(Object.entries(headers)))));
    return { id, accepted: new Promise((resolve) => this.#replies.set(id, resolve)) };
  }

  /** Empty data closes this side of the stream. Resolves when more may be written, and never rejects. */
  write(stream: number, data: Uint8Array): Promise<void> {
    return new Promise((resolve) => this.socket.write(dataFrame(stream, data, data.length === 0), () => resolve()));
  }

  /** Yields the data of all streams, until the connection closes. */
  async *received(): AsyncGenerator<Received> {
    const parser = new FrameParser();
    try {
      for await (const chunk of this.socket)
        for (const frame of parser.push(chunk as Buffer)) {
          if (frame.kind === 'data') {
            yield { stream: frame.streamId, data: frame.data, isLast: (frame.flags & frameFlag.fin) !== 0 };
            continue;
          }
          const id = frame.payload.length >= 4 ? frame.payload.readUInt32BE(0) : 0;
          if (frame.type === frameType.synReply) this.#replies.get(id)?.();
          else if (frame.type === frameType.ping) this.socket.write(pingFrame(id));
          else if (frame.type === frameType.rstStream) yield { stream: id, data: Buffer.alloc(0), isLast: true };
        }
    } catch {
      // The caller notices that the outcome is missing.
    }
  }

  close(): void {
    this.socket.destroy();
  }
}
