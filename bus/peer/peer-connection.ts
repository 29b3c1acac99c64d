/**
 * Connects two buses directly over one socket, in place of a NATS server. Each side delivers what arrives to its own
 * subscriptions, so a peer reaches nothing else. Requests, pacing and streams work as they do over NATS.
 */
import type { Socket } from 'node:net';
import { AskTimeoutError, type BusTraffic, NoResponderError, type Subscription } from '../bus.js';
import { addListener, type Connection, type WireHandler, type WireSubscription } from '../nats/connection.js';
import { natsLimits } from '../nats/limits.js';
import { Liveness } from '../nats/liveness.js';
import { SocketTraffic } from '../nats/socket-traffic.js';
import type { BusClock } from '../ports.js';
import { matchesSubject } from '../subject-pattern.js';
import { encodeFrame, frameKinds, FrameReader, PAYLOAD_BYTES_MAX, type PeerFrame } from './peer-frames.js';

/** A peer that leaves more than the largest message unread is disconnected. */
const BACKLOG_BYTES_MAX = natsLimits.messageBytesMax + 1024 * 1024;

interface Receiver {
  readonly pattern: string;
  readonly handler: WireHandler;
  readonly noResponder: ((wire: string) => void) | undefined;
}

export class PeerConnection implements Connection {
  readonly payloadBytesMax = PAYLOAD_BYTES_MAX;
  readonly #receivers = new Set<Receiver>();
  readonly #onConnection = new Set<(isConnected: boolean) => void>();
  readonly #traffic = new SocketTraffic();
  readonly #liveness: Liveness;
  /** Each is called with whether its pong has arrived. */
  readonly #pings: ((isAnswered: boolean) => void)[] = [];
  #socket: Socket | undefined;
  #dropped = 0;

  constructor(private readonly clock: BusClock) {
    this.#liveness = new Liveness({
      clock,
      probeMs: 2 * natsLimits.agentProbeMs, // Longer than the interval of heartbeats, which then make pings unnecessary.
      receivedBytes: () => this.#socket?.bytesRead ?? 0,
      ping: () => this.#ping(),
      onDead: () => this.#socket?.destroy(),
    });
  }

  get isConnected(): boolean {
    return this.#socket !== undefined;
  }

  get traffic(): BusTraffic {
    return this.#traffic.total;
  }

  get dropped(): number {
    return this.#dropped;
  }

  /** Uses the socket until it closes, and then resolves. `head` has already been read from it. One at a time. */
  run(socket: Socket, head: Uint8Array): Promise<void> {
    if (socket.destroyed) return Promise.resolve();
    const reader = new FrameReader();
    const read = (chunk: Buffer) => {
      try {
        for (const frame of reader.read(chunk)) this.#receive(frame);
      } catch {
        socket.destroy();
      }
    };
    return new Promise((resolve) => {
      socket
        .on('error', () => {})
        .on('data', read)
        .on('end', () => socket.destroy())
        .setNoDelay();
      socket.once('close', () => {
        this.#setSocket(undefined);
        resolve();
      });
      this.#setSocket(socket);
      read(Buffer.from(head));
    });
  }

  publish(wire: string, bytes: Uint8Array, reply?: string): boolean {
    const isSent = this.#send(encodeFrame(frameKinds.message, wire, reply, bytes));
    if (isSent) this.#liveness.recordSent();
    else this.#dropped++;
    return isSent;
  }

  subscribe(
    pattern: string,
    handler: WireHandler,
    options: Parameters<Connection['subscribe']>[2] = {},
  ): WireSubscription {
    const { unsubscribe } = addListener(this.#receivers, { pattern, handler, noResponder: options.noResponder });
    return { unsubscribe, drain: unsubscribe };
  }

  onConnection(listener: (isConnected: boolean) => void): Subscription {
    return addListener(this.#onConnection, listener);
  }

  onGap(listener: () => void): Subscription {
    return this.onConnection((isConnected) => isConnected && listener());
  }

  /** A peer denies nothing. It has no responder instead. */
  onPublishDenied(): Subscription {
    return { unsubscribe() {} };
  }

  roundTrip(budgetMs: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const timer = this.clock.after(budgetMs, () => reject(new AskTimeoutError('the peer did not respond')));
      void this.#ping()
        .then(resolve, reject)
        .finally(() => timer.cancel());
    });
  }

  async waitForQueuedData(): Promise<void> {
    this.#liveness.recordSent();
    await this.#ping().catch(() => {}); // A lost connection has no queued data.
  }

  async close(): Promise<void> {
    this.#socket?.destroy();
  }

  #ping(): Promise<void> {
    return new Promise((resolve, reject) => {
      const settle = (isAnswered: boolean) => (isAnswered ? resolve() : reject(new NoResponderError('not connected')));
      if (this.#send(encodeFrame(frameKinds.ping))) this.#pings.push(settle);
      else settle(false);
    });
  }

  #send(frame: Buffer | undefined): boolean {
    const socket = this.#socket;
    if (socket && socket.writableLength > BACKLOG_BYTES_MAX) socket.destroy();
    if (!frame || !socket || socket.destroyed) return false;
    socket.write(frame);
    return true;
  }

  /** Unknown kinds are ignored, for later releases. */
  #receive({ kind, wire, reply, payload }: PeerFrame): void {
    this.#liveness.recordReceived();
    if (kind === frameKinds.ping) this.#send(encodeFrame(frameKinds.pong));
    if (kind === frameKinds.pong) this.#pings.shift()?.(true);
    const receivers = [...this.#receivers].filter(({ pattern }) => matchesSubject(pattern, wire));
    if (kind === frameKinds.noResponder) for (const { noResponder } of receivers) noResponder?.(wire);
    if (kind !== frameKinds.message) return;
    for (const { handler } of receivers) handler(payload, wire, reply);
    if (receivers.length === 0 && reply !== '') this.#send(encodeFrame(frameKinds.noResponder, reply));
  }

  #setSocket(socket: Socket | undefined): void {
    this.#socket = socket;
    if (socket) {
      this.#traffic.follow(socket);
      this.#liveness.start();
    } else this.#liveness.stop();
    for (const settle of this.#pings.splice(0)) settle(false);
    for (const listener of this.#onConnection) listener(socket !== undefined);
  }
}
