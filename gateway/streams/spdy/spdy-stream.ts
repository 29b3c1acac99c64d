/** A bidirectional stream that the client opened. Each direction closes independently. */
import { BoundedQueue } from '../bounded-queue.js';
import type { Disconnect } from '../input-delivery.js';
import { streamLimits } from '../stream-limits.js';
import { dataFrame, resetStatus, rstStreamFrame } from '../../../runtime/spdy/frames.js';
import type { SpdyHeaders } from '../../../runtime/spdy/header-block.js';
import { SendWindow } from './send-window.js';

const FRAME_BYTES_MAX = 32 * 1024;
const noBytes = new Uint8Array();

/** The part of the connection that a stream uses. */
export interface StreamCarrier {
  readonly sessionWindow: SendWindow;
  /** Whether the client has shown that it does flow control. */
  readonly isWindowed: boolean;
  send(frame: Uint8Array): Promise<void>;
  markConsumed(stream: SpdyStream, bytes: number): void;
  forget(stream: SpdyStream): void;
}

class StreamGoneError extends Error {
  override readonly name = 'StreamGoneError';
}

export class SpdyStream {
  readonly window = new SendWindow();
  /** Resolves when the stream is reset or its connection is closed. */
  readonly gone: Promise<Disconnect>;
  #resolveGone!: (disconnect: Disconnect) => void;
  #isGone = false;
  #isLocalClosed: boolean;
  #isRemoteClosed = false;
  readonly #input: BoundedQueue<Uint8Array>;

  constructor(
    readonly id: number,
    readonly headers: SpdyHeaders,
    isReadOnly: boolean,
    private readonly carrier: StreamCarrier,
  ) {
    this.#isLocalClosed = isReadOnly;
    this.gone = new Promise((resolve) => {
      this.#resolveGone = resolve;
    });
    this.#input = new BoundedQueue(
      streamLimits.inputBytesMax,
      (data) => data.length,
      (data) => carrier.markConsumed(this, data.length),
    );
  }

  /** The client's data, until it closes its side or resets the stream. */
  get input(): AsyncIterable<Uint8Array> {
    return this.#input;
  }

  get isRemoteClosed(): boolean {
    return this.#isRemoteClosed;
  }

  /** Resolves when more may be written. Rejects with StreamGoneError if the stream is closed. */
  async write(data: Uint8Array): Promise<void> {
    for (let at = 0; at < data.length;) {
      const length = await this.#waitForWindow(Math.min(FRAME_BYTES_MAX, data.length - at));
      await this.carrier.send(dataFrame(this.id, data.subarray(at, at + length), false));
      at += length;
    }
  }

  /** Closes the sending direction. Idempotent. */
  end(): void {
    if (this.#isLocalClosed || this.#isGone) return;
    this.#isLocalClosed = true;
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
  closeInput(): void {
    this.#isRemoteClosed = true;
    this.#input.close();
    this.#forgetIfDone();
  }

  /** Marks the stream as gone after a reset or the close of the connection. */
  finish(): void {
    this.#isGone = true;
    this.#input.close();
    this.window.release();
    this.#resolveGone(this.#isRemoteClosed ? 'closed' : 'broken');
    this.carrier.forget(this);
  }

  async #waitForWindow(wanted: number): Promise<number> {
    const { sessionWindow } = this.carrier;
    for (;;) {
      if (this.#isGone || this.#isLocalClosed) throw new StreamGoneError('the stream is closed');
      const room = this.carrier.isWindowed ? Math.min(wanted, this.window.available, sessionWindow.available) : wanted;
      if (room > 0) {
        this.window.spend(room);
        sessionWindow.spend(room);
        return room;
      }
      await (this.window.available <= 0 ? this.window : sessionWindow).changed();
    }
  }

  #forgetIfDone(): void {
    if (this.#isLocalClosed && this.#isRemoteClosed) this.carrier.forget(this);
  }
}
