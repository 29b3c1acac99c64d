/**
 * The client side of request/reply. Requests are numbered and multiplexed over the process's reply subject. A subject
 * without subscribers is detected by the NATS "no responders" status.
 */
import {
  AnswerLostError,
  type Ask,
  type AskOptions,
  AskTimeoutError,
  type Gathered,
  MessageTooLargeError,
  NoResponderError,
} from '../bus.js';
import { errorOf } from '../error-record.js';
import type { BusClock, BusTimer, BusTurn } from '../ports.js';
import { chunked } from './chunks.js';
import type { Connection } from './connection.js';
import { Homes } from './homes.js';
import { natsLimits } from './limits.js';
import { packed, TurnBatches } from './turn-batches.js';
import { type AnswerRecord, askRecord, asksEnvelope } from './wire.js';
import type { WireSubjects } from './wire-subjects.js';

/** A pending request. It waits for the end of the event-loop turn, is numbered and sent, and then waits for replies. */
interface Waiting {
  readonly subject: string;
  readonly ask: Ask;
  readonly sinceMs: number;
  /** Receives a reply. Returns true if no more replies are expected. */
  readonly take: (said: Gathered) => boolean;
  timer: BusTimer | undefined;
  /** The home subject to which the request was sent, if it was not sent to the shard's subject. */
  home: string | undefined;
  number: number;
  isOver: boolean;
}

export interface AskerParts {
  readonly connection: Connection;
  readonly subjects: WireSubjects;
  readonly clock: BusClock;
  readonly turn: BusTurn;
  readonly transfer: () => string;
  /** Ensures that there is a subscription to the reply pattern. */
  readonly hear: (pattern: string) => void;
}

export class Asker {
  readonly #numbered = new Map<number, Waiting>();
  readonly #batches: TurnBatches<Waiting>;
  readonly #homes = new Homes();
  #lastNumber = 0;
  #underWay = 0;

  constructor(private readonly parts: AskerParts) {
    this.#batches = new TurnBatches(parts.turn, natsLimits.batchMax, (subject, batch) => this.#flush(subject, batch));
    parts.connection.onConnection((isConnected) => isConnected || this.#failAll('the connection to NATS ended'));
    parts.connection.onRefused((wire) => this.#refused(wire));
  }

  /** The number of requests that are waiting for a reply. */
  get underWay(): number {
    return this.#underWay;
  }

  ask(subject: string, ask: Ask, { waitMs = ask.budgetMs }: AskOptions = {}): Promise<unknown> {
    const why = this.#whyNot();
    if (why) return Promise.reject(new NoResponderError(why));
    return new Promise((resolve, reject) => {
      const take = (said: Gathered) => {
        if (said.kind === 'answer') resolve(said.answer);
        else reject(said.error);
        return true;
      };
      this.#begin(subject, ask, Math.min(waitMs, ask.budgetMs), take);
    });
  }

  /**
   * Calls `onAnswer` for each reply from another process. Resolves after `expect` replies, or when no more can arrive.
   */
  gather(subject: string, ask: Ask, expect: number, onAnswer: (said: Gathered) => void): Promise<void> {
    if (expect <= 0 || this.#whyNot()) return Promise.resolve();
    return new Promise((resolve) => {
      let left = expect;
      this.#begin(subject, ask, ask.budgetMs, (said) => {
        const isEnd =
          said.kind === 'refusal' && (said.error instanceof NoResponderError || said.error instanceof AskTimeoutError);
        if (!isEnd) onAnswer(said);
        const isOver = isEnd || --left === 0;
        if (isOver) resolve();
        return isOver;
      });
    });
  }

  /** Handles a batch of replies. Throws MalformedMessageError. */
  answered(records: readonly AnswerRecord[], home: unknown): void {
    for (const [number, isRefusal, value] of records) {
      const waiting = this.#numbered.get(number);
      if (!waiting) continue;
      const said: Gathered = isRefusal ? refusal(errorOf(value)) : { kind: 'answer', answer: value };
      if (!looksAgain(said)) this.#homes.answered(waiting.subject, home);
      this.#tell(waiting, said);
    }
  }

  /**
   * Handles a "no responders" status. The last token of the reply subject, `<first>-<count>`, identifies the affected
   * requests.
   */
  nobodyHears(wire: string): void {
    const token = wire.slice(wire.lastIndexOf('.') + 1);
    const [first = 0, count = 0] = token.split('-').map(Number);
    for (let number = first; number < first + Math.min(count, natsLimits.batchMax); number++) {
      const waiting = this.#numbered.get(number);
      if (waiting) this.#tell(waiting, refusal(new NoResponderError(`nobody serves ${waiting.subject}`)));
    }
  }

  end(): void {
    this.#failAll('the bus was closed');
  }

  #whyNot(): string | undefined {
    if (!this.parts.connection.isConnected) return 'NATS is away';
    return this.#underWay >= natsLimits.pendingAsksMax ? 'too many asks are under way' : undefined;
  }

  #begin(subject: string, ask: Ask, waitMs: number, take: (said: Gathered) => boolean): void {
    const { clock, hear, subjects } = this.parts;
    hear(subjects.replyPattern(subject));
    const sinceMs = clock.monotonic();
    const home = this.#homes.of(subject);
    const waiting: Waiting = { subject, ask, sinceMs, take, timer: undefined, home, number: 0, isOver: false };
    waiting.timer = clock.after(waitMs, () => {
      this.#homes.gone(subject);
      this.#tell(waiting, refusal(new AskTimeoutError(`${ask.address} did not answer ${ask.method} in time`)));
    });
    this.#underWay++;
    this.#batches.add(home ?? subject, waiting);
  }

  #flush(place: string, batch: readonly Waiting[]): void {
    const nowMs = this.parts.clock.monotonic();
    const asked = batch.filter(({ isOver }) => !isOver);
    for (const waiting of asked) {
      waiting.number = ++this.#lastNumber;
      this.#numbered.set(waiting.number, waiting);
    }
    const isHome = batch[0]?.home !== undefined;
    const encode = (some: readonly Waiting[]) =>
      asksEnvelope(
        some.map(({ number, ask, sinceMs }) => askRecord(number, ask, ask.budgetMs - (nowMs - sinceMs))),
        isHome ? some.map(({ subject }) => subject) : undefined,
      );
    for (const { items, bytes } of packed(asked, this.parts.connection.payloadBytesMax, encode))
      this.#send(place, items, bytes);
  }

  #send(subject: string, asked: readonly Waiting[], message: Buffer): void {
    const { connection, subjects, transfer } = this.parts;
    const reply = `${subjects.replyBase(subject)}.${asked[0]!.number}-${asked.length}`;
    try {
      const pieces = chunked(message, connection.payloadBytesMax, transfer);
      if (pieces.length > 1 && subject.startsWith('queue.'))
        throw new MessageTooLargeError(`${subject} is a queue, and chunks would go to several members`);
      const isSent = pieces.every((piece) => connection.publish(subjects.toWire(subject), piece, reply));
      if (!isSent) this.#fail(asked, new NoResponderError('NATS is away or too slow'));
    } catch (error) {
      this.#fail(asked, error as Error);
    }
  }

  #tell(waiting: Waiting, said: Gathered): void {
    if (waiting.isOver || (waiting.home !== undefined && looksAgain(said) && this.#toShard(waiting))) return;
    if (!waiting.take(said)) return;
    waiting.isOver = true;
    waiting.timer?.cancel();
    this.#numbered.delete(waiting.number);
    this.#underWay--;
  }

  /**
   * Resends a request to the shard's subject, which reaches the current owner, because the cached host no longer serves
   * the shard and did not execute the request. Returns false if NATS is disconnected.
   */
  #toShard(waiting: Waiting): boolean {
    this.#homes.gone(waiting.subject);
    waiting.home = undefined;
    this.#numbered.delete(waiting.number);
    if (!this.parts.connection.isConnected) return false;
    this.#batches.add(waiting.subject, waiting);
    return true;
  }

  #fail(asked: Iterable<Waiting>, error: Error): void {
    for (const waiting of asked) this.#tell(waiting, refusal(error));
  }

  /** Fails all sent requests with AnswerLostError. They may have been executed, so callers retry with the same id. */
  #failAll(why: string): void {
    this.#fail([...this.#numbered.values()], new AnswerLostError(why));
  }

  #refused(wire: string): void {
    const subject = this.parts.subjects.fromWire(wire);
    const refused = [...this.#numbered.values()].filter(({ home, subject: own }) => (home ?? own) === subject);
    this.#fail(refused, new NoResponderError(`NATS lets this process say nothing on ${wire}`));
  }
}

/** Whether the receiver did not execute the request, so that it can be sent elsewhere. */
function looksAgain(said: Gathered): boolean {
  return said.kind === 'refusal' && said.error instanceof NoResponderError && !(said.error instanceof AnswerLostError);
}

const refusal = (error: Error): Gathered => ({ kind: 'refusal', error });
