/**
 * A connection to NATS. It buffers nothing while disconnected and a bounded amount while the server is slow. It
 * reconnects indefinitely, and reports when messages may have been missed.
 */
import type { Socket } from 'node:net';
import type { Msg, NatsConnection } from '@nats-io/nats-core';
import { AskTimeoutError, type BusTraffic, NoResponderError, type Subscription } from '../bus.js';
import type { BusClock } from '../ports.js';
import { natsLimits } from './limits.js';
import { Liveness, type LivenessDependencies } from './liveness.js';
import { Pinger } from './pinger.js';
import { DeniedSubscriptions } from './denied-subscriptions.js';
import { type RetryingSubscriptionDependencies, RetryingSubscription } from './retrying-subscription.js';
import { SocketTraffic } from './socket-traffic.js';

export type WireHandler = (bytes: Uint8Array, wire: string, reply: string) => void;

export interface WireSubscription extends Subscription {
  /** Delivers the messages that are already in flight, then unsubscribes. */
  drain(): void;
}

/** Receives reports of background problems, which have no caller to fail. */
export type ProblemListener = (message: string) => void;

/** What the bus needs of its transport. peer/peer-connection.ts is the other implementation. */
export type Connection = Pick<ServerConnection, keyof ServerConnection>;

export class ServerConnection {
  #isConnected = true;
  #isClosed = false;
  readonly #traffic = new SocketTraffic();
  #sentBytes = 0;
  #flushedBytes = 0;
  #isProbing = false;
  #dropped = 0;
  #payloadBytesMax: number;
  readonly #onConnection = new Set<(isConnected: boolean) => void>();
  readonly #onGap = new Set<() => void>();
  readonly #onPublishDenied = new Set<(wire: string) => void>();
  readonly #liveness: Liveness | undefined;
  readonly #monitor: Liveness | Pinger;
  readonly #denied: DeniedSubscriptions;
  readonly #subscriptionDependencies: RetryingSubscriptionDependencies;

  /** An agent's connection is probed on demand, and any other at an interval. */
  constructor(
    private readonly nats: NatsConnection,
    private readonly clock: BusClock,
    private readonly onProblem: ProblemListener,
    check: { readonly probeMs: number } | { readonly pingIntervalMs: number },
  ) {
    this.#payloadBytesMax = nats.info?.max_payload ?? natsLimits.payloadBytesMin;
    this.#traffic.follow(socketOf(nats));
    this.#denied = new DeniedSubscriptions({
      clock,
      roundTrip: () => this.roundTrip(natsLimits.connectTimeoutMs),
      onAllowed: (wires) => this.#handleAllowed(wires),
    });
    this.#subscriptionDependencies = { nats, denied: this.#denied, onProblem };
    if ('probeMs' in check) this.#monitor = this.#liveness = new Liveness({ clock, ...check, ...linkOf(nats) });
    else this.#monitor = new Pinger(clock, check.pingIntervalMs, linkOf(nats));
    this.#monitor.start();
    void this.#watchStatus();
  }

  get isConnected(): boolean {
    return this.#isConnected && !this.#isClosed;
  }

  /** The server's payload limit, or the last known one while disconnected. */
  get payloadBytesMax(): number {
    this.#payloadBytesMax = this.nats.info?.max_payload ?? this.#payloadBytesMax;
    return this.#payloadBytesMax;
  }

  get traffic(): BusTraffic {
    return this.#traffic.total;
  }

  /** The number of messages not sent because the server was unavailable or too slow. */
  get dropped(): number {
    return this.#dropped;
  }

  /** Returns false and sends nothing if the server is unavailable or the backlog is full. */
  publish(wire: string, bytes: Uint8Array, reply?: string): boolean {
    if (!this.isConnected || this.#sentBytes - this.#flushedBytes > natsLimits.backlogBytesMax) {
      this.#dropped++;
      return false;
    }
    this.nats.publish(wire, bytes, reply === undefined ? undefined : { reply });
    this.#liveness?.recordSent();
    this.#sentBytes += bytes.length;
    if (!this.#isProbing && this.#sentBytes - this.#flushedBytes > natsLimits.backlogProbeBytes) this.#probe();
    return true;
  }

  /**
   * Subscribes to a wire subject. `noResponder` is called when a message that named this subject for replies had no
   * subscribers. A subscription that the server denies is retried until it is allowed.
   */
  subscribe(
    wire: string,
    handler: WireHandler,
    options: { queue?: string; noResponder?: (wire: string) => void } = {},
  ): WireSubscription {
    const { queue, noResponder } = options;
    return new RetryingSubscription(
      wire,
      queue,
      (message) => this.#handle(message, handler, noResponder),
      this.#subscriptionDependencies,
    );
  }

  onConnection(listener: (isConnected: boolean) => void): Subscription {
    return addListener(this.#onConnection, listener);
  }

  onGap(listener: () => void): Subscription {
    return addListener(this.#onGap, listener);
  }

  /** Calls `listener` when the server denies publishing to a subject. */
  onPublishDenied(listener: (wire: string) => void): Subscription {
    return addListener(this.#onPublishDenied, listener);
  }

  /** Makes a round trip to the server. Rejects with NoResponderError if disconnected, or AskTimeoutError on timeout. */
  roundTrip(budgetMs: number): Promise<void> {
    if (!this.isConnected) return Promise.reject(new NoResponderError('NATS is unavailable'));
    return new Promise((resolve, reject) => {
      const timer = this.clock.after(budgetMs, () => reject(new AskTimeoutError('request to NATS timed out')));
      this.nats
        .flush()
        .then(resolve, () => reject(new NoResponderError('the connection to NATS was lost')))
        .finally(() => timer.cancel());
    });
  }

  /**
   * Resolves when the data that is queued on the link in either direction has arrived, however long that takes, or when
   * the connection is lost. If the link is slow, it also waits for the responses to that data.
   */
  async waitForQueuedData(): Promise<void> {
    const startMs = this.clock.monotonic();
    await this.#flush();
    if (this.clock.monotonic() - startMs > natsLimits.slowRoundTripMs) await this.#flush();
  }

  /** Flushes published messages, waiting at most `drainMs`, and closes the connection. */
  async close(): Promise<void> {
    if (this.#isClosed) return;
    if (this.isConnected) await this.roundTrip(natsLimits.drainMs).catch(() => undefined);
    this.#isClosed = true;
    this.#monitor.stop();
    this.#denied.cancelRetry();
    await this.nats.close();
  }

  #handle(message: Msg, handler: WireHandler, noResponder?: (wire: string) => void): void {
    this.#liveness?.recordReceived();
    if (message.headers?.code === 503) noResponder?.(message.subject);
    else handler(message.data, message.subject, message.reply ?? '');
  }

  async #flush(): Promise<void> {
    if (!this.isConnected) return;
    this.#liveness?.recordSent();
    await this.nats.flush().then(
      () => this.#liveness?.recordReceived(),
      () => {}, // A lost connection has no queued data.
    );
  }

  #probe(): void {
    this.#isProbing = true;
    const sent = this.#sentBytes;
    const done = () => {
      this.#isProbing = false;
      this.#flushedBytes = Math.max(this.#flushedBytes, sent);
    };
    this.nats.flush().then(done, done); // A lost connection has no backlog either.
  }

  async #watchStatus(): Promise<void> {
    for await (const status of this.nats.status()) {
      if (status.type === 'disconnect') this.#setConnected(false);
      else if (status.type === 'reconnect') this.#setConnected(true);
      else if (status.type === 'error') this.#handleError(status.error);
      else if (status.type === 'ldm') this.onProblem(`NATS server ${status.server} is shutting down`);
    }
    this.#setConnected(false);
  }

  #setConnected(isConnected: boolean): void {
    if (this.#isConnected === isConnected) return;
    this.#isConnected = isConnected;
    this.#flushedBytes = this.#sentBytes;
    if (this.isConnected) this.#monitor.start();
    else this.#monitor.stop();
    if (!this.#isClosed)
      this.onProblem(isConnected ? 'reconnected to NATS' : 'the connection to NATS was lost; reconnecting');
    for (const listener of this.#onConnection) listener(isConnected);
    if (!isConnected) return;
    this.#traffic.follow(socketOf(this.nats));
    this.#denied.retry();
    // Messages published during the outage are lost, as are those in flight to a slow consumer.
    for (const listener of this.#onGap) listener();
  }

  #handleAllowed(wires: readonly string[]): void {
    this.onProblem(`NATS now allows the subscription to ${wires.join(', ')}`);
    for (const listener of this.#onGap) listener();
  }

  #handleError(error: Error): void {
    const { operation, subject } = error as { operation?: string; subject?: string };
    if (operation === 'subscription') return; // The subscription reports this itself.
    this.onProblem(`NATS: ${error.message}`);
    if (operation === 'publish' && subject) for (const listener of this.#onPublishDenied) listener(subject);
  }
}

export function addListener<T>(listeners: Set<T>, listener: T): Subscription {
  listeners.add(listener);
  return { unsubscribe: () => void listeners.delete(listener) };
}

/** Does nothing if the client knows only one server. */
export function changeServer(nats: NatsConnection): void {
  if (nats.getServers().length > 1) linkOf(nats).onDead();
}

function linkOf(nats: NatsConnection): Omit<LivenessDependencies, 'clock' | 'probeMs'> {
  return {
    receivedBytes: () => socketOf(nats)?.bytesRead ?? nats.stats().inBytes,
    ping: async () => nats.flush(),
    onDead: () => {
      const socket = socketOf(nats);
      if (socket) socket.destroy();
      else nats.reconnect().catch(() => {}); // It rejects only if the connection is closed.
    },
  };
}

/**
 * A stale connection must be closed through its socket. A frozen server reads nothing, and the NATS client would wait
 * forever for its writes to drain before disconnecting.
 */
function socketOf(nats: NatsConnection): Socket | undefined {
  const { protocol } = nats as unknown as { protocol?: { transport?: { socket?: Socket } } };
  return protocol?.transport?.socket;
}
