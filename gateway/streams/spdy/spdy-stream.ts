/** A bidirectional stream that the client opened. Each direction closes independently. */
import { BoundedQueue } from '../bounded-queue.js';
import { streamLimits } from '../stream-limits.js';
import { dataFrame, resetStatus, rstStreamFrame } from './frames.js';
import type { SpdyHeaders } from './header-block.js';
import { SendWindow } from './send-window.js';

const FRAME_BYTES_MAX = 32 * 1024;
const noBytes = new Uint8Array();

/** The part of the connection that a stream uses. */
export interface StreamCarrier {
  readonly sessionWindow: SendWindow;
  /** Whether the client has shown that it does flow control. */
  readonly isWindowed: boolean;
  send(frame: Uint8Array): Promise<void>;
  consumed(stream: SpdyStream, bytes: number): void;
  forget(stream: SpdyStream): void;
}

class StreamGoneError extends Error {
  override readonly name = 'StreamGoneError';
}

export class SpdyStream {
  readonly window = new SendWindow();
  /** Resolves when the stream is reset or its connection is closed. */
  readonly gone: Promise<void>;
  #resolveGone!: () => void;
  #isGone = false;
  #isLocalEnded: boolean;
  #isRemoteEnded = false;
  readonly #input: BoundedQueue<Uint8Array>;

  constructor(
    readonly id: number,
    readonly headers: SpdyHeaders,
    isReadOnly: boolean,
    private readonly carrier: StreamCarrier,
  ) {
    this.#isLocalEnded = isReadOnly;
    this.gone = new Promise((resolve) => {
      this.#resolveGone = resolve;
    });
    this.#input = new BoundedQueue(
      streamLimits.inputBytesMax,
      (data) => data.length,
      (data) => carrier.consumed(this, data.length),
    );
  }

  /** The client's data, until it closes its side or resets the stream. */
  get input(): AsyncIterable<Uint8Array> {
    return this.#input;
  }

  get isRemoteEnded(): boolean {
    return this.#isRemoteEnded;
  }

  /** Resolves when more may be written. Rejects with StreamGoneError if the stream is closed. */
  async write(data: Uint8Array): Promise<void> {
    for (let at = 0; at < data.length; ) {
      const length = await this.#room(Math.min(FRAME_BYTES_MAX, data.length - at));
      await this.carrier.send(dataFrame(this.id, data.subarray(at, at + length), false));
      at += length;
    }
  }

  /** Closes the sending direction. Idempotent. */
  end(): void {
    if (this.#isLocalEnded || this.#isGone) return;
    this.#isLocalEnded = true;
    void this.carrier.send(dataFrame(this.id, noBytes, true));
    this.#forgetIfDone();
  }

  /** Aborts both directions. Idempotent. */
  reset(status: number = resetStatus.cancel): void {
    if (this.#isGone) return;
    void this.carrier.send(rstStreamFrame(this.id, status));
    this.finish();
  }

  /** Called by the connection when data arrives. Resolves when there is room for more. */
  accept(data: Uint8Array): Promise<void> {
    return this.#input.push(data);
  }

  /** Called by the connection when the client has closed its side. */
  endInput(): void {
    this.#isRemoteEnded = true;
    this.#input.end();
    this.#forgetIfDone();
  }

  /** Marks the stream as gone after a reset or the close of the connection. */
  finish(): void {
    this.#isGone = true;
    this.#input.end();
    this.window.release();
    this.#resolveGone();
    this.carrier.forget(this);
  }

  async #room(wanted: number): Promise<number> {
    const { sessionWindow } = this.carrier;
    for (;;) {
      if (this.#isGone || this.#isLocalEnded) throw new StreamGoneError('the stream is closed');
      const room = this.carrier.isWindowed ? Math.min(wanted, this.window.left, sessionWindow.left) : wanted;
      if (room > 0) {
        this.window.spend(room);
        sessionWindow.spend(room);
        return room;
      }
      await (this.window.left <= 0 ? this.window : sessionWindow).changed();
    }
  }

  #forgetIfDone(): void {
    if (this.#isLocalEnded && this.#isRemoteEnded) this.carrier.forget(this);
  }
}
