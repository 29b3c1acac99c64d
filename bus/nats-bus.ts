/**
 * The bus between processes, over NATS. Requests that this process serves itself are delivered in memory; all others
 * use the format in nats/wire.ts. Nothing is buffered while NATS is unavailable: requests fail immediately, events are
 * dropped, and after reconnecting `onGap` notifies readers so that they can catch up.
 */
import {
  type Ask,
  type AskHandler,
  type AskOptions,
  type Bus,
  type EventHandler,
  type GatherReply,
  MessageTooLargeError,
  type Subscription,
} from './bus.js';
import { LocalEvents } from './local-events.js';
import { gatherFrom } from './local-gather.js';
import { MemoryBus } from './memory-bus.js';
import { Responder } from './nats/responder.js';
import { Requester } from './nats/requester.js';
import { type ConnectOptions, connectNats } from './nats/connect.js';
import { Connection } from './nats/connection.js';
import { natsLimits } from './nats/limits.js';
import { Receiver } from './nats/receiver.js';
import { notServedHandler, WireServers } from './nats/servers.js';
import { NatsStreams, type StreamHandler } from './nats/streams.js';
import { parseAnswers, encodeEnvelope, kinds } from './nats/wire.js';
import { type BusIdentity, selfToken, WireSubjects } from './nats/wire-subjects.js';
import { WireEvents } from './nats/wire-events.js';
import type { BusClock, BusRandom, BusTurn } from './ports.js';
import type { BusStream } from './stream.js';

export interface NatsBusOptions extends Omit<ConnectOptions, 'name'> {
  /** The prefix of all subjects. It isolates clusters that share a NATS server. */
  readonly cluster: string;
  readonly identity: BusIdentity;
  readonly clock: BusClock;
  readonly random: BusRandom;
  readonly turn: BusTurn;
  /**
   * Receives a one-line report of each background problem: a lost connection, a malformed message, a denied subject.
   */
  readonly onProblem?: ((message: string) => void) | undefined;
}

export interface NatsBusStats {
  readonly pendingAsks: number;
  /** The number of messages not sent because NATS was unavailable or too slow. */
  readonly dropped: number;
  /** The number of received messages that were malformed or whose handler threw. */
  readonly failures: number;
}

/** Rejects with BusUnusableError, which gives the cause and the fix, and whether a retry may succeed. */
export async function connectNatsBus(options: NatsBusOptions): Promise<NatsBus> {
  const { cluster, identity, random } = options;
  const subjects = new WireSubjects(cluster, identity, Buffer.from(random.bytes(6)).toString('hex'));
  const ping = identity.role === 'agent' ? natsLimits.agentPingIntervalMs : natsLimits.pingIntervalMs;
  const name = `troupe.${cluster}.${selfToken(identity)}`;
  const nats = await connectNats({ pingIntervalMs: ping, ...options, name }, random);
  const onProblem = options.onProblem ?? (() => {});
  return new NatsBus(new Connection(nats, options.clock, onProblem), subjects, { ...options, onProblem });
}

type NatsBusDependencies = Pick<NatsBusOptions, 'clock' | 'random' | 'turn'> & {
  readonly onProblem: (message: string) => void;
};

export class NatsBus implements Bus {
  /** Delivers requests to this process's own handlers. */
  readonly #local: MemoryBus;
  readonly #localEvents = new LocalEvents();
  readonly #receiver: Receiver;
  readonly #requester: Requester;
  readonly #servers: WireServers;
  readonly #events: WireEvents;
  readonly #streams: NatsStreams;
  readonly #replyPatterns = new Set<string>();
  #transfers = 0;

  /** Use `connectNatsBus` to create an instance. */
  constructor(
    private readonly connection: Connection,
    private readonly subjects: WireSubjects,
    private readonly dependencies: NatsBusDependencies,
  ) {
    const { clock, random, turn, onProblem } = dependencies;
    const nextTransferId = () => `${subjects.instanceId}.${++this.#transfers}`;
    const receiver = new Receiver(connection, clock, onProblem);
    const subscribeToReplies = (pattern: string) => this.#subscribeToReplies(pattern);
    this.#local = new MemoryBus(clock);
    this.#receiver = receiver;
    this.#requester = new Requester({ connection, subjects, clock, turn, nextTransferId, subscribeToReplies });
    const home = subjects.role === 'host' ? subjects.home() : undefined;
    const responder = new Responder({ connection, subjects, turn, nextTransferId, onProblem, home });
    this.#servers = new WireServers(receiver, subjects, responder);
    if (home) this.#servers.serveHome(home, (subject) => this.#shardHandler(subject) ?? notServedHandler(subject));
    this.#events = new WireEvents(receiver, subjects, this.#localEvents);
    this.#streams = new NatsStreams({ connection, subjects, clock, random, receiver });
  }

  ask(subject: string, ask: Ask, options?: AskOptions): Promise<unknown> {
    return this.#local.serves(subject)
      ? this.#local.ask(subject, ask, options)
      : this.#requester.ask(subject, ask, options);
  }

  serve(subject: string, handler: AskHandler): Subscription {
    return combine(this.#local.serve(subject, handler), this.#servers.serve(subject, handler));
  }

  serveQueue(subject: string, handler: AskHandler): Subscription {
    return combine(this.#local.serve(subject, handler), this.#servers.serve(subject, handler, 'members'));
  }

  async gather(subject: string, ask: Ask, expect: number): Promise<readonly GatherReply[]> {
    const own = this.#local.gatherers(subject);
    const others: GatherReply[] = [];
    const [ours] = await Promise.all([
      gatherFrom(own, ask, expect, this.dependencies.clock),
      this.#requester.gather(subject, ask, expect - own.length, (reply) => others.push(reply)),
    ]);
    return [...ours, ...others];
  }

  serveGather(subject: string, handler: AskHandler): Subscription {
    return combine(this.#local.serveGather(subject, handler), this.#servers.serveGather(subject, handler));
  }

  publish(subject: string, message: unknown, smaller?: () => unknown): void {
    const bytesMax = this.connection.payloadBytesMax;
    let bytes = encodeEnvelope(kinds.event, message);
    if (bytes.length > bytesMax && smaller) bytes = encodeEnvelope(kinds.event, smaller());
    if (bytes.length > bytesMax)
      throw new MessageTooLargeError(
        `failed to publish on ${subject}: the event has ${bytes.length} bytes, and NATS allows ${bytesMax}`,
      );
    this.#localEvents.publish(subject, message);
    this.connection.publish(this.subjects.toWire(subject), bytes);
  }

  subscribe(subject: string, handler: EventHandler): Subscription {
    return combine(this.#localEvents.subscribe(subject, handler), this.#events.subscribe(subject));
  }

  openStream(subject: string, open: unknown): Promise<BusStream> {
    return this.#local.servesStreams(subject)
      ? this.#local.openStream(subject, open)
      : this.#streams.open(subject, open);
  }

  serveStreams(subject: string, handler: StreamHandler): Subscription {
    return combine(this.#local.serveStreams(subject, handler), this.#streams.serve(subject, handler));
  }

  isConnected(): boolean {
    return this.connection.isConnected;
  }

  onConnection(listener: (isConnected: boolean) => void): Subscription {
    return this.connection.onConnection(listener);
  }

  onGap(listener: () => void): Subscription {
    return this.connection.onGap(listener);
  }

  roundTrip(budgetMs: number): Promise<void> {
    return this.connection.roundTrip(budgetMs);
  }

  stats(): NatsBusStats {
    const { dropped } = this.connection;
    return { pendingAsks: this.#requester.pendingCount, dropped, failures: this.#receiver.failures };
  }

  /** Closes all streams, fails pending requests and flushes published messages. Idempotent. */
  async close(): Promise<void> {
    this.#streams.close();
    this.#requester.close();
    await this.connection.close();
  }

  /** Only shard subjects are reachable through the home subject, because other subjects have their own permissions. */
  #shardHandler(subject: string): AskHandler | undefined {
    return subject.startsWith('ask.') ? this.#local.getHandler(subject) : undefined;
  }

  #subscribeToReplies(pattern: string): void {
    if (this.#replyPatterns.has(pattern)) return;
    this.#replyPatterns.add(pattern);
    this.#receiver.subscribe(
      pattern,
      ({ kind, fields }) => {
        if (kind === kinds.answers) this.#requester.handleReplies(parseAnswers(fields), fields[1]);
      },
      { noResponder: (wire) => this.#requester.handleNoResponders(wire) },
    );
  }
}

function combine(first: Subscription, other: Subscription): Subscription {
  return {
    unsubscribe: () => {
      first.unsubscribe();
      other.unsubscribe();
    },
    isRefused: () => other.isRefused?.() ?? false,
  };
}
