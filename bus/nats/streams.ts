/**
 * Opens and accepts streams over NATS. A stream's subjects contain the opener's identity and a random 128-bit id. A
 * frame that has no subscriber closes the stream immediately.
 */
import { AskTimeoutError, NoResponderError, type Subscription } from '../bus.js';
import type { BusClock, BusRandom } from '../ports.js';
import type { BusStream } from '../stream.js';
import type { Connection, WireSubscription } from './connection.js';
import { natsLimits } from './limits.js';
import { NatsStream } from './nats-stream.js';
import type { Receiver } from './receiver.js';
import { type Envelope, envelope, kinds } from './wire.js';
import type { WireSubjects } from './wire-subjects.js';

export type StreamHandler = (open: unknown, stream: BusStream) => void;

export interface StreamsParts {
  readonly connection: Connection;
  readonly subjects: WireSubjects;
  readonly clock: BusClock;
  readonly random: BusRandom;
  readonly receiver: Receiver;
}

interface Opening {
  readonly stream: NatsStream;
  settled(error?: Error): void;
}

export class NatsStreams {
  /** Keyed by the subject on which this side receives. */
  readonly #streams = new Map<string, NatsStream>();
  readonly #openings = new Map<string, Opening>();
  readonly #heard = new Set<string>();

  constructor(private readonly parts: StreamsParts) {
    parts.connection.onConnection((isConnected) => isConnected || this.#failAll('the connection to NATS ended'));
  }

  open(subject: string, open: unknown): Promise<BusStream> {
    const { connection, subjects, clock, random } = this.parts;
    if (!connection.isConnected || this.#streams.size >= natsLimits.streamsMax)
      return Promise.reject(new NoResponderError('NATS is away, or too many streams are open'));
    this.#hearBack(subjects.streamBackPattern(subject));
    const id = Buffer.from(random.bytes(16)).toString('hex');
    const [there, back] = [subjects.streamThere(subject, id), subjects.streamBack(subject, id)];
    const stream = this.#stream(there, back);
    return new Promise((resolve, reject) => {
      const timer = clock.after(natsLimits.streamOpenMs, () =>
        stream.close(new AskTimeoutError(`${subject} did not take the stream`)),
      );
      const settled = (error?: Error) => {
        timer.cancel();
        this.#openings.delete(back);
        if (error) reject(error);
        else resolve(stream);
      };
      this.#openings.set(back, { stream, settled });
      void stream.closed.then((error) => settled(error ?? new NoResponderError(`${subject} closed the stream`)));
      if (!connection.publish(there, envelope(kinds.open, open), back))
        stream.fail(new NoResponderError('NATS is away'));
    });
  }

  /** Accepts streams on a subject. Unsubscribing rejects new streams and leaves existing ones open. */
  serve(subject: string, handler: StreamHandler): Subscription {
    const served = { isOver: false, open: 0 };
    const drained = () => served.isOver && served.open === 0 && subscription.drain();
    const subscription: WireSubscription = this.parts.receiver.hear(
      this.parts.subjects.streamServerPattern(subject),
      (message, wire) => {
        if (message.kind !== kinds.open) return this.#frame(wire, message);
        const stream = this.#opened(subject, wire);
        if (!stream) return;
        if (served.isOver) return stream.close(new NoResponderError(`nobody serves ${subject} any more`));
        served.open++;
        void stream.closed.then(() => {
          served.open--;
          drained();
        });
        stream.accept();
        handler(message.fields[0], stream);
      },
      { noResponder: (wire) => this.#gone(wire) },
    );
    return {
      end: () => {
        served.isOver = true;
        drained();
      },
    };
  }

  end(): void {
    for (const stream of this.#streams.values()) stream.close(new Error('the bus was closed'));
  }

  #opened(subject: string, wire: string): NatsStream | undefined {
    if (this.#streams.has(wire) || this.#streams.size >= natsLimits.streamsMax) return undefined;
    return this.#stream(this.parts.subjects.streamAnswer(subject, wire), wire);
  }

  #frame(wire: string, message: Envelope): void {
    const stream = this.#streams.get(wire);
    if (message.kind === kinds.accept) this.#openings.get(wire)?.settled();
    stream?.heard(message);
  }

  /**
   * The inbound subject is also the reply subject of outgoing frames, so that NATS reports here when the peer is no
   * longer subscribed.
   */
  #stream(says: string, hears: string): NatsStream {
    const { connection, clock } = this.parts;
    const stream = new NatsStream({
      clock,
      send: (bytes) => connection.publish(says, bytes, hears),
      frameBytesMax: () => connection.payloadBytesMax - natsLimits.envelopeBytes,
      onClosed: () => this.#streams.delete(hears),
    });
    this.#streams.set(hears, stream);
    return stream;
  }

  #gone(wire: string): void {
    const stream = this.#streams.get(wire);
    if (this.#openings.has(wire)) stream?.fail(new NoResponderError('nobody serves these streams'));
    else stream?.fail(new Error('the other end of the stream is gone'));
  }

  #hearBack(pattern: string): void {
    if (this.#heard.has(pattern)) return;
    this.#heard.add(pattern);
    this.parts.receiver.hear(pattern, (message, wire) => this.#frame(wire, message), {
      noResponder: (wire) => this.#gone(wire),
    });
  }

  #failAll(why: string): void {
    for (const stream of this.#streams.values()) stream.fail(new Error(why));
  }
}
