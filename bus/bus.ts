/**
 * The messaging port. MemoryBus (embedded mode, simulation) and NatsBus (cluster mode) pass the same contract suite
 * (test/contract/bus.ts). Messages are plain read-only data; MemoryBus passes them by reference. A bus buffers nothing
 * while it is disconnected.
 */
import type { TraceParents } from '../schemas/messages/traces.js';
import type { BusStream } from './stream.js';

/** A request to one actor. `address` is `<type>/<key>`, and `method` names a method of the actor's protocol. */
export interface Ask {
  readonly id: string;
  readonly address: string;
  readonly method: string;
  readonly message: unknown;
  /** The time left for the reply. Each hop subtracts the time that it used. */
  readonly budgetMs: number;
  /** The priority class in the actor's mailbox. Requests from users may fill at most half of it. */
  readonly from: 'system' | 'user';
  /** Present only if the request is traced. */
  readonly traceParents?: TraceParents;
}

export interface AskOptions {
  /**
   * Rejects with AskTimeoutError after this time, even if the budget is longer. The caller can then retry with the same
   * id, in case the actor's host has died.
   */
  readonly waitMs?: number;
}

/** Handles the requests on a subject. Rejects with a StatusError, or with NoResponderError to make the caller retry. */
export type AskHandler = (ask: Ask) => Promise<unknown>;

/** One reply to a request that was sent to several handlers. */
export type GatherReply =
  { readonly kind: 'answer'; readonly answer: unknown } | { readonly kind: 'refusal'; readonly error: Error };

/** An overloaded process creates thousands of these to retry its requests, and a stack trace costs more than a retry. */
class StacklessError extends Error {
  constructor(message?: string, options?: ErrorOptions) {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    super(message, options);
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/** No handler serves the address at the moment. Retry within the budget, with the same id. */
export class NoResponderError extends StacklessError {
  override readonly name: string = 'NoResponderError';
}

/**
 * The process that received the request does not serve its address at the moment. Find the owner again and retry with
 * the same id. Another process may also have received and executed the request, so without a retry the outcome is
 * unknown.
 */
export class NotServedHereError extends NoResponderError {}

/**
 * The connection was lost while a reply was pending. Retry within the budget, with the same id; without a retry the
 * outcome is unknown.
 */
export class AnswerLostError extends NoResponderError {
  override readonly name: string = 'AnswerLostError';
}

/** No reply arrived in time. The outcome is unknown. */
export class AskTimeoutError extends StacklessError {
  override readonly name = 'AskTimeoutError';
}

/**
 * The message exceeds the size limit of the bus and was not sent. It is either an event without a smaller form, or a
 * request that is larger than any object.
 */
export class MessageTooLargeError extends Error {
  override readonly name = 'MessageTooLargeError';
}

export interface Subscription {
  /** Unsubscribes. Idempotent. */
  unsubscribe(): void;
  /** Whether the server currently denies this subscription. Absent on a bus that has no permissions. */
  isRefused?(): boolean;
}

export type EventHandler = (message: unknown, subject: string) => void;

/** Bytes of the bus's protocol, without TLS and IP overhead. */
export interface BusTraffic {
  readonly sentBytes: number;
  readonly receivedBytes: number;
}

export interface Bus {
  /**
   * Sends a request to the handler of `subject` (see subjects.ts). Rejects with the handler's StatusError, with
   * NoResponderError or with AskTimeoutError. For an agent on NATS, the budget limits the time without progress.
   */
  ask(subject: string, ask: Ask, options?: AskOptions): Promise<unknown>;
  /** Registers the handler of a subject. Requests that arrive after unsubscribing fail with NoResponderError. */
  serve(subject: string, handler: AskHandler): Subscription;
  /** Joins the subject's queue group. Each request goes to one member, preferably one in the caller's process. */
  serveQueue(subject: string, handler: AskHandler): Subscription;

  /**
   * Sends a request to every handler registered with `serveGather`. Resolves when `expect` of them have replied,
   * immediately if there are none, or with the replies received so far when the budget expires.
   */
  gather(subject: string, ask: Ask, expect: number): Promise<readonly GatherReply[]>;
  serveGather(subject: string, handler: AskHandler): Subscription;

  /**
   * Publishes an event. Delivery is at most once, and ordered per publisher and subject. If the message is too large
   * for one NATS message, the result of `smaller` is sent instead, or else chunks. Throws MessageTooLargeError if it
   * exceeds the limit of requests.
   */
  publish(subject: string, message: unknown, smaller?: () => unknown): void;
  /**
   * Whether events on a node's subject are still crossing a slow link. The node then lags without having missed any.
   * Absent on a bus that delivers at once.
   */
  hasBacklog?(subject: string): boolean;
  /** Subscribes to events. In `subject`, `*` matches one token and a final `>` matches one or more. */
  subscribe(subject: string, handler: EventHandler): Subscription;

  /**
   * Rejects with NoResponderError if the subject has no handler, and with AskTimeoutError if the stream is not accepted
   * in time.
   */
  openStream(subject: string, open: unknown): Promise<BusStream>;
  serveStreams(subject: string, handler: (open: unknown, stream: BusStream) => void): Subscription;

  /** Whether the bus is connected, as far as this process knows. */
  isConnected(): boolean;
  onConnection(listener: (isConnected: boolean) => void): Subscription;
  /** Calls `listener` when events may have been missed, so that readers can catch up from the change log. */
  onGap(listener: () => void): Subscription;
  /** Resolves after a round trip to the server. Rejects with NoResponderError or AskTimeoutError. */
  roundTrip(budgetMs: number): Promise<void>;
  /** What this process's sockets to the server have carried. Undefined on a bus without a socket. */
  traffic?(): BusTraffic | undefined;
}
