/**
 * Reassembles, decodes and validates incoming messages. Malformed messages are dropped and counted, and reported at
 * most once per second.
 */
import type { BusClock } from '../ports.js';
import { ChunkAssembler } from './chunks.js';
import type { Connection, WireSubscription } from './connection.js';
import type { PacedReceiver } from './paced-receiver.js';
import { parseChunk, parsePiece, type Envelope, kinds, decodeEnvelope } from './wire.js';

export type EnvelopeHandler = (message: Envelope, wire: string, reply: string, elapsedMs: number) => void;

export interface SubscribeOptions {
  readonly queue?: string;
  /** Called when a message that named this subject for replies had no subscribers. */
  readonly noResponder?: (wire: string) => void;
  /** Called for each piece of a paced reply, with the complete message after the last one. */
  readonly onReplyPiece?: (request: number, message: Envelope | undefined) => void;
}

const reportIntervalMs = 1_000;

export class Receiver {
  readonly #assembler: ChunkAssembler;
  #failures = 0;
  #lastReportMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly connection: Connection,
    private readonly paced: PacedReceiver,
    private readonly clock: BusClock,
    private readonly onProblem: (message: string) => void,
    incomingBytesMax?: number,
  ) {
    this.#assembler = new ChunkAssembler(clock, incomingBytesMax);
    connection.onConnection(() => this.#assembler.clear());
  }

  /** The number of messages dropped because they were malformed or their handler threw. */
  get failures(): number {
    return this.#failures;
  }

  subscribe(pattern: string, handler: EnvelopeHandler, options: SubscribeOptions = {}): WireSubscription {
    return this.connection.subscribe(
      pattern,
      (bytes, wire, reply) => {
        try {
          const message = decodeEnvelope(bytes);
          if (message.kind !== kinds.piece) return this.#open(pattern, message, wire, reply, handler);
          const piece = parsePiece(message.fields);
          const complete = this.paced.add(pattern, wire, piece);
          const whole = complete && decodeEnvelope(complete);
          if (piece.request > 0) options.onReplyPiece?.(piece.request, whole);
          else if (whole) handler(whole, wire, reply, 0);
        } catch (error) {
          this.#handleFailure(wire, error as Error);
        }
      },
      options,
    );
  }

  #open(pattern: string, message: Envelope, wire: string, reply: string, handler: EnvelopeHandler): void {
    if (message.kind !== kinds.chunk) return handler(message, wire, reply, 0);
    const whole = this.#assembler.add(`${pattern} ${wire} ${reply}`, parseChunk(message.fields));
    if (whole) handler(decodeEnvelope(whole.message), wire, reply, whole.elapsedMs);
  }

  #handleFailure(wire: string, error: Error): void {
    this.#failures++;
    const nowMs = this.clock.monotonic();
    if (nowMs - this.#lastReportMs < reportIntervalMs) return;
    this.#lastReportMs = nowMs;
    this.onProblem(`dropped a message on ${wire} (${this.#failures} so far): ${error.message}`);
  }
}
