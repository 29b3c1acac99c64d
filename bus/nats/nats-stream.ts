/**
 * One side of a stream over NATS. Sequence numbers detect lost frames, credits provide flow control, and keep-alive
 * pings detect a dead peer. Credits protect the reader's memory. If the peer supports it, acknowledgements protect the
 * link as well: they keep the bytes in flight within a window that follows its throughput (send-window.ts).
 */
import { decodeError, encodeError } from '../error-record.js';
import type { BusClock, BusTimer } from '../ports.js';
import type { BusStream, StreamFrame } from '../stream.js';
import { natsLimits } from './limits.js';
import { SendWindow } from './send-window.js';
import { type Envelope, encodeEnvelope, isNumber, kinds } from './wire.js';

export interface StreamWire {
  readonly clock: BusClock;
  /** Returns false if the frame could not be sent. */
  readonly send: (bytes: Buffer) => boolean;
  readonly frameBytesMax: () => number;
  readonly onClosed: () => void;
}

/** On a slow link, TCP can stall for this many round trips while it recovers lost packets. */
const STALL_ROUND_TRIPS = 20;

export class NatsStream implements BusStream {
  readonly closed: Promise<Error | undefined>;
  #resolveClosed!: (error: Error | undefined) => void;
  #isClosed = false;
  #error: Error | undefined;
  #credit: number = natsLimits.windowBytes;
  #writers: (() => void)[] = [];
  /** Absent if the peer is of a release that sends no acknowledgements. */
  #window: SendWindow | undefined;
  /** Written data that waits for room in the window. */
  #outgoing: StreamFrame[] = [];
  #openingMs = 0;
  #incoming: StreamFrame[] = [];
  #incomingBytes = 0;
  #consumedBytes = 0;
  #reader: (() => void) | undefined;
  #sent = 0;
  #received = 0;
  #lastReceivedMs: number;
  #lastSentMs: number;
  #keepAliveMs: number = natsLimits.keepAliveMs;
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
      this.#outgoing.push({ channel, data: part });
      this.#sendOutgoing();
      if (!this.#isWritable()) await new Promise<void>((resolve) => this.#writers.push(resolve));
    }
    if (this.#isClosed && this.#error) throw this.#error;
  }

  end(channel: number): void {
    if (this.#isClosed) return;
    this.#outgoing.push({ channel, data: new Uint8Array() });
    this.#sendOutgoing();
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
    for (const { channel, data } of this.#outgoing.splice(0)) this.#send(kinds.data, channel, data);
    this.#send(kinds.close, error ? encodeError(error) : undefined);
    this.fail(error);
  }

  /** Takes effect when the peer echoes the request. */
  requestRareKeepAlive(): void {
    if (!this.#isClosed) this.#send(kinds.ping, true);
  }

  /** Notifies the opener that the stream was accepted. `isPaced` is whether the opener sends acknowledgements. */
  accept(isPaced: boolean): void {
    if (isPaced) this.#window = new SendWindow(this.wire.clock, natsLimits.windowBytes);
    this.#send(kinds.accept, isPaced);
  }

  /** Handles a frame from the peer. Throws MalformedMessageError. */
  receive({ kind, fields: [number, first, second, wantsAck] }: Envelope): void {
    if (this.#isClosed) return;
    this.#lastReceivedMs = this.wire.clock.monotonic();
    if (number !== this.#received) return this.close(new Error('stream frames were lost on the bus'));
    this.#received++;
    if (kind === kinds.data && wantsAck === true) this.#send(kinds.ack);
    if (kind === kinds.data && isNumber(first) && second instanceof Uint8Array) this.#enqueue(first, second);
    else if (kind === kinds.credit && isNumber(first)) this.#addCredit(first);
    else if (kind === kinds.ack) this.#handleAck();
    else if (kind === kinds.accept && first === true) this.#handleAccepted();
    else if (kind === kinds.ping && first === true) this.#useRareKeepAlive();
    else if (kind === kinds.close) this.fail(first === undefined || first === null ? undefined : decodeError(first));
  }

  /** Closes this side without notifying the peer. */
  fail(error: Error | undefined): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#error = error;
    this.#outgoing = [];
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

  #isWritable(): boolean {
    return this.#isClosed || (this.#credit > 0 && this.#outgoing.length === 0);
  }

  #sendOutgoing(): void {
    const window = this.#window;
    while (this.#outgoing[0] && !window?.isFull) {
      const { channel, data } = this.#outgoing[0];
      const part = data.subarray(0, window?.pieceBytes);
      if (part.length === data.length) this.#outgoing.shift();
      else this.#outgoing[0] = { channel, data: data.subarray(part.length) };
      this.#send(kinds.data, channel, part, window?.recordSent(part.length) ?? false);
    }
  }

  #handleAccepted(): void {
    if (this.#window) return;
    this.#window = new SendWindow(this.wire.clock, natsLimits.windowBytes);
    this.#openingMs = this.#lastReceivedMs - this.#lastSentMs;
  }

  #useRareKeepAlive(): void {
    if (this.#keepAliveMs === natsLimits.rareKeepAliveMs) return;
    this.#keepAliveMs = natsLimits.rareKeepAliveMs;
    this.requestRareKeepAlive();
  }

  #handleAck(): void {
    this.#window?.recordAck();
    this.#sendOutgoing();
    if (this.#isWritable()) this.#releaseWriters();
  }

  #enqueue(channel: number, data: Uint8Array): void {
    // Copy, because the frame may be queued for long and a view would retain the whole receive buffer.
    this.#incoming.push({ channel, data: Buffer.from(data) });
    this.#incomingBytes += data.length;
    // Empty frames use no credit, so their number is limited too.
    if (
      this.#incomingBytes > natsLimits.windowBytes + natsLimits.overrunBytesMax ||
      this.#incoming.length > 2 * natsLimits.windowBytes
    )
      return this.close(new Error('the peer exceeded the flow control window'));
    this.#reader?.();
  }

  #addCredit(bytes: number): void {
    this.#credit += bytes;
    if (this.#isWritable()) this.#releaseWriters();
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
    this.#timer = this.wire.clock.after(this.#keepAliveMs, () => {
      const nowMs = this.wire.clock.monotonic();
      const roundTripMs = this.#window?.roundTripMs ?? this.#openingMs;
      const stallMs = Math.min(natsLimits.agentSilenceMaxMs, STALL_ROUND_TRIPS * roundTripMs);
      if (nowMs - this.#lastReceivedMs > 3 * this.#keepAliveMs + stallMs)
        return this.close(new Error('the remote side of the stream is gone'));
      if (nowMs - this.#lastSentMs >= this.#keepAliveMs / 2) this.#send(kinds.ping);
      if (!this.#isClosed) this.#scheduleKeepAlive();
    });
  }
}
