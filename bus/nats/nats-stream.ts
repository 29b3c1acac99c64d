/**
 * One side of a stream over NATS. Sequence numbers detect lost frames, credits provide flow control, and keep-alive
 * pings detect a dead peer.
 */
import { decodeError, encodeError } from '../error-record.js';
import type { BusClock, BusTimer } from '../ports.js';
import type { BusStream, StreamFrame } from '../stream.js';
import { natsLimits } from './limits.js';
import { type Envelope, encodeEnvelope, isNumber, kinds } from './wire.js';

export interface StreamWire {
  readonly clock: BusClock;
  /** Returns false if the frame could not be sent. */
  readonly send: (bytes: Buffer) => boolean;
  readonly frameBytesMax: () => number;
  readonly onClosed: () => void;
}

export class NatsStream implements BusStream {
  readonly closed: Promise<Error | undefined>;
  #resolveClosed!: (error: Error | undefined) => void;
  #isClosed = false;
  #error: Error | undefined;
  #credit: number = natsLimits.windowBytes;
  #writers: (() => void)[] = [];
  #incoming: StreamFrame[] = [];
  #incomingBytes = 0;
  #consumedBytes = 0;
  #reader: (() => void) | undefined;
  #sent = 0;
  #received = 0;
  #lastReceivedMs: number;
  #lastSentMs: number;
  #timer: BusTimer | undefined;

  constructor(private readonly wire: StreamWire) {
    this.closed = new Promise((resolve) => {
      this.#resolveClosed = resolve;
    });
    this.#lastReceivedMs = this.#lastSentMs = wire.clock.monotonic();
    this.#scheduleKeepAlive();
  }

  async write(channel: number, data: Uint8Array): Promise<void> {
    const size = Math.min(natsLimits.frameBytesMax, this.wire.frameBytesMax());
    for (let at = 0; at < data.length; at += size) {
      if (this.#isClosed) throw this.#error ?? new Error('the stream is closed');
      const part = data.subarray(at, at + size);
      this.#credit -= part.length;
      this.#send(kinds.data, channel, part);
      if (this.#credit <= 0) await new Promise<void>((resolve) => this.#writers.push(resolve));
    }
    if (this.#isClosed && this.#error) throw this.#error;
  }

  end(channel: number): void {
    if (!this.#isClosed) this.#send(kinds.data, channel, new Uint8Array());
  }

  get frames(): AsyncIterable<StreamFrame> {
    return {
      [Symbol.asyncIterator]: () => ({
        next: () => this.#next(),
        return: () => Promise.resolve({ done: true, value: undefined }),
      }),
    };
  }

  close(error?: Error): void {
    if (this.#isClosed) return;
    this.#send(kinds.close, error ? encodeError(error) : undefined);
    this.fail(error);
  }

  /** Notifies the opener that the stream was accepted. */
  accept(): void {
    this.#send(kinds.accept);
  }

  /** Handles a frame from the peer. Throws MalformedMessageError. */
  receive({ kind, fields: [number, first, second] }: Envelope): void {
    if (this.#isClosed) return;
    this.#lastReceivedMs = this.wire.clock.monotonic();
    if (number !== this.#received) return this.close(new Error('stream frames were lost on the bus'));
    this.#received++;
    if (kind === kinds.data && isNumber(first) && second instanceof Uint8Array) this.#enqueue(first, second);
    else if (kind === kinds.credit && isNumber(first)) this.#addCredit(first);
    else if (kind === kinds.close) this.fail(first === undefined || first === null ? undefined : decodeError(first));
  }

  /** Closes this side without notifying the peer. */
  fail(error: Error | undefined): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#error = error;
    this.#timer?.cancel();
    this.#reader?.();
    this.#releaseWriters();
    this.wire.onClosed();
    this.#resolveClosed(error);
  }

  #send(kind: number, ...fields: readonly unknown[]): void {
    this.#lastSentMs = this.wire.clock.monotonic();
    if (!this.wire.send(encodeEnvelope(kind, this.#sent++, ...fields))) this.fail(new Error('the bus is unavailable'));
  }

  #enqueue(channel: number, data: Uint8Array): void {
    // Copy, because the frame may be queued for long and a view would retain the whole receive buffer.
    this.#incoming.push({ channel, data: Buffer.from(data) });
    this.#incomingBytes += data.length;
    if (this.#incomingBytes > natsLimits.windowBytes + natsLimits.overrunBytesMax)
      return this.close(new Error('the peer exceeded the flow control window'));
    this.#reader?.();
  }

  #addCredit(bytes: number): void {
    this.#credit += bytes;
    if (this.#credit > 0) this.#releaseWriters();
  }

  async #next(): Promise<IteratorResult<StreamFrame>> {
    while (this.#incoming.length === 0) {
      if (this.#isClosed) return { done: true, value: undefined };
      await new Promise<void>((resolve) => {
        this.#reader = resolve;
      });
      this.#reader = undefined;
    }
    const frame = this.#incoming.shift()!;
    this.#incomingBytes -= frame.data.length;
    this.#consumedBytes += frame.data.length;
    if (!this.#isClosed && this.#consumedBytes >= natsLimits.windowBytes / 4) {
      this.#send(kinds.credit, this.#consumedBytes);
      this.#consumedBytes = 0;
    }
    return { done: false, value: frame };
  }

  #releaseWriters(): void {
    const writers = this.#writers;
    this.#writers = [];
    for (const writer of writers) writer();
  }

  #scheduleKeepAlive(): void {
    this.#timer = this.wire.clock.after(natsLimits.keepAliveMs, () => {
      const nowMs = this.wire.clock.monotonic();
      if (nowMs - this.#lastReceivedMs > 3 * natsLimits.keepAliveMs)
        return this.close(new Error('the remote side of the stream is gone'));
      if (nowMs - this.#lastSentMs >= natsLimits.keepAliveMs / 2) this.#send(kinds.ping);
      if (!this.#isClosed) this.#scheduleKeepAlive();
    });
  }
}
