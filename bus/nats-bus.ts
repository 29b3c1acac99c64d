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
  type Gathered,
  MessageTooLargeError,
  type Subscription,
} from './bus.js';
import { LocalEvents } from './local-events.js';
import { gatherFrom } from './local-gather.js';
import { MemoryBus } from './memory-bus.js';
import { Answerer } from './nats/answerer.js';
import { Asker } from './nats/asker.js';
import { type ConnectOptions, connectNats } from './nats/connect.js';
import { Connection } from './nats/connection.js';
import { natsLimits } from './nats/limits.js';
import { Receiver } from './nats/receiver.js';
import { nobodyServes, WireServers } from './nats/servers.js';
import { NatsStreams, type StreamHandler } from './nats/streams.js';
import { answersOf, envelope, kinds } from './nats/wire.js';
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
  readonly trouble?: ((message: string) => void) | undefined;
}

export interface NatsBusFigures {
  readonly asksUnderWay: number;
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
  const trouble = options.trouble ?? (() => {});
  return new NatsBus(new Connection(nats, options.clock, trouble), subjects, { ...options, trouble });
}

type Parts = Pick<NatsBusOptions, 'clock' | 'random' | 'turn'> & { readonly trouble: (message: string) => void };

export class NatsBus implements Bus {
  /** Delivers requests to this process's own handlers. */
  readonly #own: MemoryBus;
  readonly #ownEvents = new LocalEvents();
  readonly #receiver: Receiver;
  readonly #asker: Asker;
  readonly #servers: WireServers;
  readonly #events: WireEvents;
  readonly #streams: NatsStreams;
  readonly #heard = new Set<string>();
  #transfers = 0;

  /** Use `connectNatsBus` to create an instance. */
  constructor(
    private readonly connection: Connection,
    private readonly subjects: WireSubjects,
    private readonly parts: Parts,
  ) {
    const { clock, random, turn, trouble } = parts;
    const transfer = () => `${subjects.life}.${++this.#transfers}`;
    const receiver = new Receiver(connection, clock, trouble);
    const hear = (pattern: string) => this.#hearAnswers(pattern);
    this.#own = new MemoryBus(clock);
    this.#receiver = receiver;
    this.#asker = new Asker({ connection, subjects, clock, turn, transfer, hear });
    const home = subjects.role === 'host' ? subjects.home() : undefined;
    const answerer = new Answerer({ connection, subjects, turn, transfer, trouble, home });
    this.#servers = new WireServers(receiver, subjects, answerer);
    if (home) this.#servers.serveHome(home, (subject) => this.#shardHandler(subject) ?? nobodyServes(subject));
    this.#events = new WireEvents(receiver, subjects, this.#ownEvents);
    this.#streams = new NatsStreams({ connection, subjects, clock, random, receiver });
  }

  ask(subject: string, ask: Ask, options?: AskOptions): Promise<unknown> {
    return this.#own.serves(subject) ? this.#own.ask(subject, ask, options) : this.#asker.ask(subject, ask, options);
  }

  serve(subject: string, handler: AskHandler): Subscription {
    return both(this.#own.serve(subject, handler), this.#servers.serve(subject, handler));
  }

  serveQueue(subject: string, handler: AskHandler): Subscription {
    return both(this.#own.serve(subject, handler), this.#servers.serve(subject, handler, 'members'));
  }

  async gather(subject: string, ask: Ask, expect: number): Promise<readonly Gathered[]> {
    const own = this.#own.gatherers(subject);
    const others: Gathered[] = [];
    const [ours] = await Promise.all([
      gatherFrom(own, ask, expect, this.parts.clock),
      this.#asker.gather(subject, ask, expect - own.length, (said) => others.push(said)),
    ]);
    return [...ours, ...others];
  }

  serveGather(subject: string, handler: AskHandler): Subscription {
    return both(this.#own.serveGather(subject, handler), this.#servers.serveGather(subject, handler));
  }

  publish(subject: string, message: unknown, smaller?: () => unknown): void {
    const bytesMax = this.connection.payloadBytesMax;
    let bytes = envelope(kinds.event, message);
    if (bytes.length > bytesMax && smaller) bytes = envelope(kinds.event, smaller());
    if (bytes.length > bytesMax)
      throw new MessageTooLargeError(`an event of ${bytes.length} bytes on ${subject}: NATS carries ${bytesMax}`);
    this.#ownEvents.publish(subject, message);
    this.connection.publish(this.subjects.toWire(subject), bytes);
  }

  subscribe(subject: string, handler: EventHandler): Subscription {
    return both(this.#ownEvents.subscribe(subject, handler), this.#events.subscribe(subject));
  }

  openStream(subject: string, open: unknown): Promise<BusStream> {
    return this.#own.servesStreams(subject) ? this.#own.openStream(subject, open) : this.#streams.open(subject, open);
  }

  serveStreams(subject: string, handler: StreamHandler): Subscription {
    return both(this.#own.serveStreams(subject, handler), this.#streams.serve(subject, handler));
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

  figures(): NatsBusFigures {
    const { dropped } = this.connection;
    return { asksUnderWay: this.#asker.underWay, dropped, failures: this.#receiver.failures };
  }

  /** Closes all streams, fails pending requests and flushes published messages. Idempotent. */
  async close(): Promise<void> {
    this.#streams.end();
    this.#asker.end();
    await this.connection.close();
  }

  /** Only shard subjects are reachable through the home subject, because other subjects have their own permissions. */
  #shardHandler(subject: string): AskHandler | undefined {
    return subject.startsWith('ask.') ? this.#own.handlerOf(subject) : undefined;
  }

  #hearAnswers(pattern: string): void {
    if (this.#heard.has(pattern)) return;
    this.#heard.add(pattern);
    this.#receiver.hear(
      pattern,
      ({ kind, fields }) => {
        if (kind === kinds.answers) this.#asker.answered(answersOf(fields), fields[1]);
      },
      { noResponder: (wire) => this.#asker.nobodyHears(wire) },
    );
  }
}

function both(one: Subscription, other: Subscription): Subscription {
  return {
    end: () => {
      one.end();
      other.end();
    },
    isRefused: () => other.isRefused?.() ?? false,
  };
}
