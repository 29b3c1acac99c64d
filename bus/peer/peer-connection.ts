/**
 * Connects two buses directly over a Link, in place of a NATS server. Each side delivers what arrives to its own
 * subscriptions, so a peer reaches nothing else. Requests, pacing and streams work as they do over NATS.
 */
import type { Socket } from 'node:net';
import { AskTimeoutError, type BusTraffic, NoResponderError, type Subscription } from '../bus.js';
import { Link, type LinkLimits } from '../link/link.js';
import { addListener, type Connection, type WireHandler, type WireSubscription } from '../nats/connection.js';
import { natsLimits } from '../nats/limits.js';
import { Liveness } from '../nats/liveness.js';
import { SocketTraffic } from '../nats/socket-traffic.js';
import type { BusClock } from '../ports.js';
import { matchesSubject } from '../subject-pattern.js';

const SUBJECT_CHARS_MAX = 1_024;
const LIMITS: LinkLimits = {
  messageBytesMax: natsLimits.payloadBytesMin + 8 * SUBJECT_CHARS_MAX,
  backlogBytesMax: natsLimits.messageBytesMax + 1024 * 1024,
};

/** The Link's methods. They are short, because every message carries one. */
const [PUBLISH, NO_RESPONDER, PING] = ['m', 'n', 'p'];

const isSubject = (value: unknown): value is string => typeof value === 'string' && value.length <= SUBJECT_CHARS_MAX;

interface Receiver {
  readonly pattern: string;
  readonly handler: WireHandler;
  readonly noResponder: ((wire: string) => void) | undefined;
}

export class PeerConnection implements Connection {
  /** Small, so that a heartbeat never waits long behind one message. The bus splits larger ones. */
  readonly payloadBytesMax = natsLimits.payloadBytesMin;
  readonly #receivers = new Set<Receiver>();
  readonly #onConnection = new Set<(isConnected: boolean) => void>();
  readonly #traffic = new SocketTraffic();
  readonly #liveness: Liveness;
  #current: { readonly socket: Socket; readonly link: Link } | undefined;
  #dropped = 0;

  constructor(private readonly clock: BusClock) {
    this.#liveness = new Liveness({
      clock,
      probeMs: 2 * natsLimits.agentProbeMs, // Longer than the interval of heartbeats, which then make pings unnecessary.
      receivedBytes: () => this.#current?.socket.bytesRead ?? 0,
      ping: () => this.#ping(),
      onDead: () => this.#current?.link.close(),
    });
  }

  get isConnected(): boolean {
    return this.#current !== undefined;
  }

  get traffic(): BusTraffic {
    return this.#traffic.total;
  }

  get dropped(): number {
    return this.#dropped;
  }

  /** Uses the socket until it closes, and then resolves. `head` has already been read from it. One at a time. */
  async run(socket: Socket, head: Uint8Array): Promise<void> {
    if (socket.destroyed) return;
    if (head.length > 0) socket.unshift(head);
    const link = new Link(socket.setNoDelay(), LIMITS);
    link.handle(PUBLISH, ([wire, reply, payload]: readonly unknown[]) => {
      if (isSubject(wire) && isSubject(reply) && payload instanceof Uint8Array) this.#deliver(wire, reply, payload);
      else link.close();
    });
    link.handle(NO_RESPONDER, (wire: unknown) => {
      this.#liveness.recordReceived();
      if (isSubject(wire)) for (const { noResponder } of this.#receiversOf(wire)) noResponder?.(wire);
    });
    link.handle(PING, () => this.#liveness.recordReceived());
    this.#current = { socket, link };
    this.#traffic.follow(socket);
    this.#liveness.start();
    for (const listener of this.#onConnection) listener(true);
    await link.closed;
    this.#current = undefined;
    this.#liveness.stop();
    for (const listener of this.#onConnection) listener(false);
  }

  publish(wire: string, bytes: Uint8Array, reply = ''): boolean {
    const { socket, link } = this.#current ?? {};
    if (!link || socket!.destroyed || !isSubject(wire) || bytes.length > this.payloadBytesMax) {
      this.#dropped++;
      return false;
    }
    link.notify(PUBLISH, [wire, reply, bytes]);
    this.#liveness.recordSent();
    return true;
  }

  subscribe(
    pattern: string,
    handler: WireHandler,
    options: Parameters<Connection['subscribe']>[2] = {},
  ): WireSubscription {
    const subscription = addListener(this.#receivers, { pattern, handler, noResponder: options.noResponder });
    const unsubscribe = () => subscription.unsubscribe();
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
    this.#current?.link.close();
  }

  async #ping(): Promise<void> {
    if (!this.#current) throw new NoResponderError('not connected');
    await this.#current.link.call(PING);
    this.#liveness.recordReceived();
  }

  #receiversOf(wire: string): Receiver[] {
    return [...this.#receivers].filter(({ pattern }) => matchesSubject(pattern, wire));
  }

  #deliver(wire: string, reply: string, payload: Uint8Array): void {
    this.#liveness.recordReceived();
    const receivers = this.#receiversOf(wire);
    for (const { handler } of receivers) handler(payload, wire, reply);
    if (receivers.length === 0 && reply !== '') this.#current?.link.notify(NO_RESPONDER, reply);
  }
}
