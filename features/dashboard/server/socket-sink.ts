/** One stream on a page's WebSocket, with its own flow control, so that a busy stream does not hold up the others. */
import { STREAM_WINDOW_BYTES } from '../../../schemas/dashboard/protocol.js';
import type { ResponseSink } from '../../../gateway/api-request.js';
import type { PageSocket } from './page-socket.js';

export class SocketSink implements ResponseSink {
  #unacknowledgedBytes = 0;
  /** Counted separately, because a client could acknowledge what it has not read. */
  #unflushedBytes = 0;
  #drainListeners: (() => void)[] = [];
  #closeListeners: (() => void)[] | undefined = [];

  /** `header` precedes the bytes of each message. `onFinish` is not called after `close`. */
  constructor(
    private readonly socket: Pick<PageSocket, 'send'>,
    private readonly header: Uint8Array,
    private readonly onFinish: (isComplete: boolean) => void,
  ) {}

  get isClosed(): boolean {
    return this.#closeListeners === undefined;
  }

  /** Bytes within the window count as accepted, because the page acknowledges them only in batches. */
  get queuedBytes(): number {
    return Math.max(this.#unacknowledgedBytes - STREAM_WINDOW_BYTES, this.#unflushedBytes);
  }

  get #hasRoom(): boolean {
    return Math.max(this.#unacknowledgedBytes, this.#unflushedBytes) < STREAM_WINDOW_BYTES;
  }

  write(bytes: Uint8Array): boolean {
    if (this.isClosed) return true;
    const { length } = bytes;
    this.#unacknowledgedBytes += length;
    this.#unflushedBytes += length;
    this.socket.send(Buffer.concat([this.header, bytes]), () => {
      this.#unflushedBytes -= length;
      this.#drain();
    });
    return this.#hasRoom;
  }

  acknowledge(bytes: number): void {
    this.#unacknowledgedBytes = Math.max(0, this.#unacknowledgedBytes - bytes);
    this.#drain();
  }

  end(): void {
    this.#finish(true);
  }

  abort(): void {
    this.#finish(false);
  }

  onDrain(fn: () => void): void {
    this.#drainListeners.push(fn);
  }

  onClose(fn: () => void): void {
    if (this.#closeListeners) this.#closeListeners.push(fn);
    else fn();
  }

  /** Stops the stream's producer. Idempotent. */
  close(): void {
    const listeners = this.#closeListeners ?? [];
    this.#closeListeners = undefined;
    this.#drainListeners = [];
    for (const listener of listeners) listener();
  }

  #finish(isComplete: boolean): void {
    if (this.isClosed) return;
    this.close();
    this.onFinish(isComplete);
  }

  #drain(): void {
    if (this.#hasRoom) for (const listener of this.#drainListeners.splice(0)) listener();
  }
}
