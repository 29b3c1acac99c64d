/** The duplex byte stream that carries SPDY: either a socket or a WebSocket tunnel. */
import type { Duplex } from 'node:stream';
import type { Clock, Timer } from '../../runtime/process/clock.js';
import { streamLimits } from './stream-limits.js';

export interface ByteTransport {
  /** Finishes when the client disconnects, and never rejects. A slow reader causes back-pressure. */
  readonly bytes: AsyncIterable<Uint8Array>;
  /** Resolves when more may be written. Does nothing once the transport is closed. */
  write(bytes: Uint8Array): Promise<void>;
  /** Closes after all written data has been sent. */
  end(): void;
  destroy(): void;
}

const resolved = Promise.resolve();

export class SocketTransport implements ByteTransport {
  #drained: Promise<void> | undefined;

  constructor(
    private readonly socket: Duplex,
    private readonly head: Uint8Array,
    private readonly clock: Clock,
  ) {
    socket.on('error', () => undefined); // An error surfaces as the end of `bytes`.
  }

  get bytes(): AsyncIterable<Uint8Array> {
    return bytesOf(this.socket, this.head);
  }

  write(bytes: Uint8Array): Promise<void> {
    const { socket } = this;
    if (!socket.writable || socket.destroyed) return resolved;
    if (socket.write(bytes)) return resolved;
    this.#drained ??= this.#waitForDrain();
    return this.#drained;
  }

  /**
   * Closing with unread input would discard data that the client has not read yet. So, after everything is sent, the
   * client gets some time to close first.
   */
  end(): void {
    const { socket } = this;
    if (socket.destroyed) return;
    let timer: Timer | undefined;
    socket.end(() => {
      timer = this.clock.after(streamLimits.lingerMs, () => socket.destroy());
    });
    socket.once('close', () => timer?.cancel());
    socket.once('end', () => socket.destroy());
    socket.resume();
  }

  destroy(): void {
    this.socket.destroy();
  }

  #waitForDrain(): Promise<void> {
    const { socket } = this;
    return new Promise((resolve) => {
      const done = () => {
        socket.off('drain', done).off('close', done);
        this.#drained = undefined;
        resolve();
      };
      socket.on('drain', done).on('close', done);
    });
  }
}

async function* bytesOf(socket: Duplex, head: Uint8Array): AsyncGenerator<Uint8Array> {
  if (head.length > 0) yield head;
  try {
    for await (const chunk of socket.iterator({ destroyOnReturn: false })) yield chunk as Uint8Array;
  } catch {
    // The client disconnected abruptly.
  }
}
