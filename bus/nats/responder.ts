/**
 * The server side of request/reply. It validates incoming requests and calls their handlers. Replies to the same
 * requester in one event-loop turn are sent as one message.
 */
import { type AskHandler, MessageTooLargeError, NoResponderError } from '../bus.js';
import { encode, MalformedMessageError } from '../codec.js';
import { encodeError } from '../error-record.js';
import { callHandler } from '../local-gather.js';
import type { BusTurn } from '../ports.js';
import { splitIntoChunks } from './chunks.js';
import type { Connection } from './connection.js';
import { natsLimits } from './limits.js';
import type { PacedSender } from './paced-sender.js';
import { packMessages, TurnBatches } from './turn-batches.js';
import { type AnswerRecord, type EncodedAnswer, parseAsk, encodeEnvelope, joinAnswers, kinds } from './wire.js';
import type { WireSubjects } from './wire-subjects.js';

export interface ResponderDependencies {
  readonly connection: Connection;
  readonly subjects: WireSubjects;
  readonly paced: PacedSender;
  readonly turn: BusTurn;
  readonly nextTransferId: () => string;
  readonly onProblem: (message: string) => void;
  /**
   * The subject on which this process accepts requests for all its shards. It is included in every batch of replies.
   * Absent in processes that serve no shards.
   */
  readonly home?: string | undefined;
}

interface Message {
  readonly items: readonly AnswerRecord[];
  readonly bytes: Buffer;
  readonly isPaced?: boolean;
}

export class Responder {
  readonly #answers: TurnBatches<AnswerRecord>;

  constructor(private readonly dependencies: ResponderDependencies) {
    this.#answers = new TurnBatches(dependencies.turn, natsLimits.batchMax, (to, batch) => this.#send(to, batch));
  }

  /** Records whether the agent that sent a batch accepts paced transfers. Ignores the batches of other roles. */
  recordSession(wire: string, reply: string, session: unknown): void {
    const { subjects, paced } = this.dependencies;
    if (subjects.role === 'agent' || subjects.linkOf(reply) === undefined || !subjects.mayReply(wire, reply)) return;
    paced.setSession(reply, typeof session === 'string' && session.length <= 64 ? session : undefined);
  }

  /**
   * Handles a batch of requests. `handlerOf` receives each request's index in the batch. Throws MalformedMessageError
   * at the first malformed request; those before it are still handled.
   */
  handleRequests(
    handlerOf: (index: number) => AskHandler,
    records: unknown,
    wire: string,
    reply: string,
    elapsedMs: number,
  ): void {
    if (!this.dependencies.subjects.mayReply(wire, reply))
      throw new MalformedMessageError(`the requester is not allowed to use the reply subject ${reply}`);
    if (!Array.isArray(records) || records.length > natsLimits.batchMax)
      throw new MalformedMessageError('malformed request batch');
    const to = `${reply.slice(0, reply.lastIndexOf('.'))}.a`;
    for (const [index, record] of (records as unknown[]).entries()) {
      const { number, ask } = parseAsk(record, elapsedMs);
      void callHandler(handlerOf(index), ask).then((result) =>
        this.#answers.add(
          to,
          result.kind === 'answer' ? [number, 0, result.answer] : [number, 1, encodeError(result.error)],
        ),
      );
    }
  }

  #send(to: string, answers: readonly AnswerRecord[]): void {
    const { connection, nextTransferId } = this.dependencies;
    let messages: readonly Message[];
    try {
      messages = this.#pack(to, answers);
    } catch (error) {
      this.#handleSendFailure(to, answers, error as Error);
      return;
    }
    for (const { items, bytes, isPaced } of messages) {
      try {
        if (isPaced) this.#sendPaced(to, items[0]!, bytes);
        else
          for (const piece of splitIntoChunks(bytes, connection.payloadBytesMax, nextTransferId))
            connection.publish(to, piece);
      } catch (error) {
        this.#handleSendFailure(to, items, error as Error);
      }
    }
  }

  #pack(to: string, answers: readonly AnswerRecord[]): Message[] {
    const { connection, subjects, paced, home } = this.dependencies;
    const hasSession = subjects.role !== 'agent' && paced.accepts(to);
    // The last field tells an agent that this process accepts paced transfers too.
    const fields = hasSession ? [null, true] : [home];
    if (hasSession && paced.shouldPace(to)) return packForPacing(answers, fields);
    return packMessages(answers, connection.payloadBytesMax, (some) => encodeEnvelope(kinds.answers, some, ...fields));
  }

  #sendPaced(to: string, [request]: AnswerRecord, message: Buffer): void {
    if (!this.dependencies.paced.send(to, message, { request }))
      throw new NoResponderError('too much data is waiting to be sent to nodes');
  }

  /** Retries a failed batch one reply at a time. A reply that still cannot be sent is replaced by an error. */
  #handleSendFailure(to: string, answers: readonly AnswerRecord[], error: Error): void {
    if (answers.length > 1) {
      for (const answer of answers) this.#send(to, [answer]);
      return;
    }
    this.dependencies.onProblem(`failed to send a reply: ${error.message}`);
    const reason =
      error instanceof MessageTooLargeError || error instanceof NoResponderError
        ? error
        : new Error(`failed to encode the reply: ${error.message}`);
    for (const [number] of answers)
      this.dependencies.connection.publish(to, encodeEnvelope(kinds.answers, [[number, 1, encodeError(reason)]]));
  }
}

/** Batches the small replies, and gives each large one a paced message. Each value is encoded only once. */
function packForPacing(answers: readonly AnswerRecord[], fields: readonly unknown[]): Message[] {
  const values = new Map(answers.map((answer) => [answer, encode(answer[2])]));
  const encoded = (answer: AnswerRecord, number = answer[0]): EncodedAnswer => [number, answer[1], values.get(answer)!];
  const join = (some: readonly AnswerRecord[]) =>
    joinAnswers(
      some.map((answer) => encoded(answer)),
      ...fields,
    );
  return packMessages(answers, natsLimits.unpacedBytesMax, join).map(({ items, bytes }) => {
    if (bytes.length <= natsLimits.unpacedBytesMax) return { items, bytes };
    // The request's number travels outside the message, so that the reply to a retry has the same digest.
    return { items, bytes: joinAnswers([encoded(items[0]!, 0)]), isPaced: true };
  });
}
