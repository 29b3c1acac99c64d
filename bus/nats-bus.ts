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
  type BusTraffic,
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
import { changeServer, type Connection, type ProblemListener, ServerConnection } from './nats/connection.js';
import { IsolationWatch } from './nats/isolation-watch.js';
import { natsLimits } from './nats/limits.js';
import { PacedReceiver } from './nats/paced-receiver.js';
import { PacedSender } from './nats/paced-sender.js';
import { Receiver } from './nats/receiver.js';
import { ReconnectPolicy } from './nats/reconnect-policy.js';
import { notServedHandler, WireServers } from './nats/servers.js';
import { NatsStreams, type StreamHandler } from './nats/streams.js';
import { SubscriptionLimit } from './nats/subscription-limit.js';
import { parseAnswers, encodeEnvelope, type Envelope, kinds } from './nats/wire.js';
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
  readonly pingIntervalMs?: number | undefined;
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
  // An agent's ID crosses its link three times with each heartbeat.
  const instanceId = Buffer.from(random.bytes(6)).toString(identity.role === 'agent' ? 'base64url' : 'hex');
  const subjects = new WireSubjects(cluster, identity, instanceId);
  const name = `troupe.${cluster}.${selfToken(identity)}`;
  const onProblem = options.onProblem ?? (() => {});
  const connect = identity.role === 'agent' ? connectAgent : connectProcess;
  const { connection, ...watches } = await connect({ ...options, name }, onProblem);
  return new NatsBus(connection, subjects, { ...options, onProblem, ...watches });
}

interface Connected extends Pick<NatsBusDependencies, 'isolation' | 'subscriptionLimit'> {
  readonly connection: ServerConnection;
}

async function connectProcess(
  options: NatsBusOptions & ConnectOptions,
  onProblem: ProblemListener,
): Promise<Connected> {
  const canFailOver = options.followedServers !== undefined || options.servers.length > 1;
  const defaultIntervalMs = canFailOver ? natsLimits.failoverPingIntervalMs : natsLimits.pingIntervalMs;
  const { clock, random, pingIntervalMs = defaultIntervalMs } = options;
  const nats = await connectNats(options, random);
  const connection = new ServerConnection(nats, clock, onProblem, { pingIntervalMs });
  return { connection, subscriptionLimit: new SubscriptionLimit(nats, clock) };
}

/** An agent may be behind a slow or metered link, so it backs off and checks the connection's liveness itself. */
async function connectAgent(options: NatsBusOptions & ConnectOptions, onProblem: ProblemListener): Promise<Connected> {
  const { clock, random, reconnectPolicy = new ReconnectPolicy(clock, random) } = options;
  const nats = await connectNats({ ...options, reconnectPolicy }, random);
  const probeMs = options.pingIntervalMs ?? natsLimits.agentProbeMs;
  const connection = new ServerConnection(nats, clock, onProblem, { probeMs });
  reconnectPolicy.setConnected(true);
  connection.onConnection((isConnected) => reconnectPolicy.setConnected(isConnected));
  const isolation = new IsolationWatch(clock, () => changeServer(nats));
  return { connection, isolation };
}

type NatsBusDependencies = Pick<NatsBusOptions, 'clock' | 'random' | 'turn'> & {
  readonly onProblem: (message: string) => void;
  /** Replaces `natsLimits.assemblyBytesMax`. */
  readonly incomingBytesMax?: number | undefined;
  /** Whether large requests to agents are paced too. Those of agents always are. */
  readonly pacesRequests?: boolean;
  readonly isolation?: IsolationWatch | undefined;
  readonly subscriptionLimit?: SubscriptionLimit | undefined;
};

export class NatsBus implements Bus {
  /** Delivers requests to this process's own handlers. */
  readonly #local: MemoryBus;
  readonly #localEvents = new LocalEvents();
  readonly #receiver: Receiver;
  readonly #paced: PacedSender;
  readonly #pacedReceiver: PacedReceiver;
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
    const { clock, random, turn, onProblem, incomingBytesMax, pacesRequests, isolation } = dependencies;
    const nextTransferId = () => `${subjects.instanceId}.${++this.#transfers}`;
    this.#pacedReceiver = new PacedReceiver(connection, subjects, clock, incomingBytesMax);
    const receiver = new Receiver(connection, this.#pacedReceiver, clock, onProblem, incomingBytesMax);
    const subscribeToReplies = (pattern: string) => this.#subscribeToReplies(pattern);
    const paced = new PacedSender({ connection, subjects, clock, subscribeToReplies, nextTransferId });
    this.#paced = paced;
    this.#local = new MemoryBus(clock);
    this.#receiver = receiver;
    const sending = { connection, subjects, paced, turn, nextTransferId };
    this.#requester = new Requester({ ...sending, clock, subscribeToReplies, pacesRequests, isolation });
    const home = subjects.role === 'host' ? subjects.home() : undefined;
    const responder = new Responder({ ...sending, onProblem, home });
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
    if (bytes.length > natsLimits.messageBytesMax)
      throw new MessageTooLargeError(
        `failed to publish on ${subject}: the event has ${bytes.length} bytes, and the bus allows ${natsLimits.messageBytesMax}`,
      );
    this.#localEvents.publish(subject, message);
    this.#paced.publish(this.subjects.toWire(subject), bytes);
  }

  hasBacklog(subject: string): boolean {
    return this.#paced.hasBacklog(this.subjects.toWire(subject));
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

  /** Whether the server has refused subscriptions because of its `max_subscriptions`. */
  lacksSubscriptions(): boolean {
    return this.dependencies.subscriptionLimit?.isExceeded ?? false;
  }

  traffic(): BusTraffic {
    return this.connection.traffic;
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
    this.#paced.clear();
    this.#pacedReceiver.clear();
    await this.connection.close();
  }

  /** Only shard subjects are reachable through the home subject, because other subjects have their own permissions. */
  #shardHandler(subject: string): AskHandler | undefined {
    return subject.startsWith('ask.') ? this.#local.getHandler(subject) : undefined;
  }

  #subscribeToReplies(pattern: string): void {
    if (this.#replyPatterns.has(pattern)) return;
    this.#replyPatterns.add(pattern);
    this.#receiver.subscribe(pattern, (message, wire) => this.#handleReply(message, wire), {
      noResponder: (wire) => this.#requester.handleNoResponders(wire),
      onReplyPiece: (request, message) =>
        this.#requester.handleReplyPiece(request, message && parseAnswers(message.fields)),
    });
  }

  #handleReply({ kind, fields }: Envelope, wire: string): void {
    if (kind === kinds.ack) this.#paced.handleAck(wire, fields);
    if (kind !== kinds.answers) return;
    // Each reply shows whether the node's current host accepts paced transfers.
    if (this.subjects.role === 'agent') this.#paced.setSession(wire, fields[2] === true ? 'host' : undefined);
    this.#requester.handleReplies(parseAnswers(fields), fields[1]);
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
