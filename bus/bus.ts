/**
 * The port to messages. MemoryBus (embedded, simulation) and NatsBus (cluster) pass one contract suite (test/contract/bus.ts).
 * Messages are plain readonly data; the embedded bus hands values over and copies nothing. A bus buffers nothing while it is disconnected.
 */
import type { BusStream } from './stream.js';

/** A command to one actor: `address` is `<type>/<key>`, `method` one of its protocol's. */
export interface Ask {
  readonly id: string;
  readonly address: string;
  readonly method: string;
  readonly message: unknown;
  /** Milliseconds left for the answer; each hop subtracts what it used. */
  readonly budgetMs: number;
  /** Mailboxes admit in two classes; users fill at most half. */
  readonly from: 'system' | 'user';
}

export interface AskOptions {
  /** Stops waiting (AskTimeoutError) sooner than the handler's budget ends, so that the caller can repeat the ask with its id: its owner may have died. */
  readonly waitMs?: number;
}

/** Where asks of a set of shards are handled. Rejections are StatusErrors; NoResponderError says "look again". */
export type AskHandler = (ask: Ask) => Promise<unknown>;

/** One of the answers to an ask that went to several. */
export type Gathered =
  | { readonly kind: 'answer'; readonly answer: unknown }
  | { readonly kind: 'refusal'; readonly error: Error };

/** Nobody serves the address now: look again, retry inside the budget with the same id. */
export class NoResponderError extends Error {
  override readonly name: string = 'NoResponderError';
}

/**
 * The process that got the ask does not serve its address, or not now: look for the owner again and repeat with the same id. Another process may have got the ask too and
 * may have done it, so without a repeat the outcome is unknown.
 */
export class NotServedHereError extends NoResponderError {}

/** The connection ended while an answer was awaited: repeat inside the budget with the same id. Not repeated, the outcome is unknown. */
export class AnswerLostError extends NoResponderError {
  override readonly name: string = 'AnswerLostError';
}

/** The budget ended: the outcome is unknown. */
export class AskTimeoutError extends Error {
  override readonly name = 'AskTimeoutError';
}

/** Larger than this bus carries: an event without a smaller form, or a command beyond any object's size. Nothing was sent. */
export class MessageTooLargeError extends Error {
  override readonly name = 'MessageTooLargeError';
}

export interface Subscription {
  /** Repeatable. */
  end(): void;
  /** The server doesn't let this process hear the events at present. Absent where a bus has no rights. */
  isRefused?(): boolean;
}

export type EventHandler = (message: unknown, subject: string) => void;

export interface Bus {
  /** Sends to whoever serves the ask subject (bus/subjects.ts). Throws StatusError from the handler, NoResponderError, AskTimeoutError. */
  ask(subject: string, ask: Ask, options?: AskOptions): Promise<unknown>;
  /** Asks that arrive after the end are refused with NoResponderError. */
  serve(subject: string, handler: AskHandler): Subscription;
  /** Each ask goes to one of all members of the subject's queue, whichever process they are in (the own one first). */
  serveQueue(subject: string, handler: AskHandler): Subscription;

  /** Asks all that serve the subject by `serveGather`. Resolves when `expect` of them have answered, at once if there is none, or with the answers so far when the budget ends. */
  gather(subject: string, ask: Ask, expect: number): Promise<readonly Gathered[]>;
  serveGather(subject: string, handler: AskHandler): Subscription;

  /** At most once, in order per publisher and subscriber. `smaller` is sent instead where the message is too large for the bus; without it, throws MessageTooLargeError. */
  publish(subject: string, message: unknown, smaller?: () => unknown): void;
  /** `subject` may end in `.>` (all below), and a token may be `*`. */
  subscribe(subject: string, handler: EventHandler): Subscription;

  /** Throws NoResponderError where nobody serves the subject, AskTimeoutError where its server doesn't take the stream. */
  openStream(subject: string, open: unknown): Promise<BusStream>;
  serveStreams(subject: string, handler: (open: unknown, stream: BusStream) => void): Subscription;

  /** In touch with the other processes, as far as this one knows. */
  isConnected(): boolean;
  onConnection(listener: (isConnected: boolean) => void): Subscription;
  /** Events may have been missed: readers repair from the change log. */
  onGap(listener: () => void): Subscription;
  /** An echo of our own came back over the bus. Rejects with NoResponderError or AskTimeoutError. */
  roundTrip(budgetMs: number): Promise<void>;
}
