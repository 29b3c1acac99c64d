/**
 * The server side of request/reply. It validates incoming requests and calls their handlers. Replies to the same
 * requester in one event-loop turn are sent as one message.
 */
import { type AskHandler, MessageTooLargeError } from '../bus.js';
import { MalformedMessageError } from '../codec.js';
import { errorRecord } from '../error-record.js';
import { settled } from '../local-gather.js';
import type { BusTurn } from '../ports.js';
import { chunked } from './chunks.js';
import type { Connection } from './connection.js';
import { natsLimits } from './limits.js';
import { packed, TurnBatches } from './turn-batches.js';
import { type AnswerRecord, askOf, envelope, kinds } from './wire.js';
import type { WireSubjects } from './wire-subjects.js';

export interface AnswererParts {
  readonly connection: Connection;
  readonly subjects: WireSubjects;
  readonly turn: BusTurn;
  readonly transfer: () => string;
  readonly trouble: (message: string) => void;
  /**
   * The subject on which this process accepts requests for all its shards. It is included in every batch of replies.
   * Absent in processes that serve no shards.
   */
  readonly home?: string | undefined;
}

export class Answerer {
  readonly #answers: TurnBatches<AnswerRecord>;

  constructor(private readonly parts: AnswererParts) {
    this.#answers = new TurnBatches(parts.turn, natsLimits.batchMax, (to, batch) => this.#send(to, batch));
  }

  /**
   * Handles a batch of requests. `handlerOf` receives each request's index in the batch. Throws MalformedMessageError
   * at the first malformed request; those before it are still handled.
   */
  asked(handlerOf: (index: number) => AskHandler, records: unknown, wire: string, reply: string, agedMs: number): void {
    if (!this.parts.subjects.mayAnswer(wire, reply))
      throw new MalformedMessageError(`an answer is wanted on ${reply}, where the asker may not hear`);
    if (!Array.isArray(records) || records.length > natsLimits.batchMax)
      throw new MalformedMessageError('the asks are odd');
    const to = `${reply.slice(0, reply.lastIndexOf('.'))}.a`;
    for (const [index, record] of (records as unknown[]).entries()) {
      const { number, ask } = askOf(record, agedMs);
      void settled(handlerOf(index), ask).then((said) =>
        this.#answers.add(to, said.kind === 'answer' ? [number, 0, said.answer] : [number, 1, errorRecord(said.error)]),
      );
    }
  }

  #send(to: string, answers: readonly AnswerRecord[]): void {
    const { connection, transfer, home } = this.parts;
    const encode = (some: readonly AnswerRecord[]) => envelope(kinds.answers, some, home);
    let messages: readonly { readonly items: readonly AnswerRecord[]; readonly bytes: Buffer }[];
    try {
      messages = packed(answers, connection.payloadBytesMax, encode);
    } catch (error) {
      this.#instead(to, answers, error as Error);
      return;
    }
    for (const { items, bytes } of messages) {
      try {
        for (const piece of chunked(bytes, connection.payloadBytesMax, transfer)) connection.publish(to, piece);
      } catch (error) {
        this.#instead(to, items, error as Error);
      }
    }
  }

  /** Retries a failed batch one reply at a time. A reply that still cannot be sent is replaced by an error. */
  #instead(to: string, answers: readonly AnswerRecord[], error: Error): void {
    if (answers.length > 1) {
      for (const answer of answers) this.#send(to, [answer]);
      return;
    }
    this.parts.trouble(`an answer can't be sent: ${error.message}`);
    const why =
      error instanceof MessageTooLargeError ? error : new Error(`the answer can't be encoded: ${error.message}`);
    for (const [number] of answers)
      this.parts.connection.publish(to, envelope(kinds.answers, [[number, 1, errorRecord(why)]]));
  }
}
