/**
 * Reassembles, decodes and validates incoming messages. Malformed messages are dropped and counted, and reported at
 * most once per second.
 */
import type { BusClock } from '../ports.js';
import { ChunkAssembler } from './chunks.js';
import type { Connection, WireSubscription } from './connection.js';
import { chunkOf, type Envelope, kinds, openEnvelope } from './wire.js';

export type EnvelopeHandler = (message: Envelope, wire: string, reply: string, agedMs: number) => void;

export interface HearOptions {
  readonly queue?: string;
  /** Called when a message that named this subject for replies had no subscribers. */
  readonly noResponder?: (wire: string) => void;
}

const troubleEveryMs = 1_000;

export class Receiver {
  readonly #assembler: ChunkAssembler;
  #failures = 0;
  #toldMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly connection: Connection,
    private readonly clock: BusClock,
    private readonly trouble: (message: string) => void,
  ) {
    this.#assembler = new ChunkAssembler(clock);
    connection.onConnection(() => this.#assembler.clear());
  }

  /** The number of messages dropped because they were malformed or their handler threw. */
  get failures(): number {
    return this.#failures;
  }

  hear(pattern: string, handler: EnvelopeHandler, options: HearOptions = {}): WireSubscription {
    return this.connection.subscribe(
      pattern,
      (bytes, wire, reply) => {
        try {
          this.#open(bytes, wire, reply, handler);
        } catch (error) {
          this.#failed(wire, error as Error);
        }
      },
      options,
    );
  }

  #open(bytes: Uint8Array, wire: string, reply: string, handler: EnvelopeHandler): void {
    const message = openEnvelope(bytes);
    if (message.kind !== kinds.chunk) return handler(message, wire, reply, 0);
    const whole = this.#assembler.add(`${wire} ${reply}`, chunkOf(message.fields));
    if (whole) handler(openEnvelope(whole.message), wire, reply, whole.agedMs);
  }

  #failed(wire: string, error: Error): void {
    this.#failures++;
    const nowMs = this.clock.monotonic();
    if (nowMs - this.#toldMs < troubleEveryMs) return;
    this.#toldMs = nowMs;
    this.trouble(`a message on ${wire} was dropped (${this.#failures} so far): ${error.message}`);
  }
}
