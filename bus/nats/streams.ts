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
import { type Envelope, encodeEnvelope, kinds } from './wire.js';
import type { WireSubjects } from './wire-subjects.js';

export type StreamHandler = (open: unknown, stream: BusStream) => void;

export interface NatsStreamsDependencies {
  readonly connection: Connection;
  readonly subjects: WireSubjects;
  readonly clock: BusClock;
  readonly random: BusRandom;
  readonly receiver: Receiver;
}

interface Opening {
  readonly stream: NatsStream;
  settle(error?: Error): void;
}

export class NatsStreams {
  /** Keyed by the subject on which this side receives. */
  readonly #streams = new Map<string, NatsStream>();
  readonly #openings = new Map<string, Opening>();
  readonly #subscribedPatterns = new Set<string>();

  constructor(private readonly dependencies: NatsStreamsDependencies) {
    dependencies.connection.onConnection(
      (isConnected) => isConnected || this.#failAll('the connection to NATS was lost'),
    );
  }

  open(subject: string, open: unknown): Promise<BusStream> {
    const { connection, subjects, clock, random } = this.dependencies;
    if (!connection.isConnected || this.#streams.size >= natsLimits.streamsMax)
      return Promise.reject(new NoResponderError('NATS is unavailable, or too many streams are open'));
    this.#subscribeOnce(subjects.streamOpenerPattern(subject));
    const id = Buffer.from(random.bytes(16)).toString('hex');
    const [outbound, inbound] = [subjects.streamToServer(subject, id), subjects.streamToOpener(subject, id)];
    const stream = this.#createStream(outbound, inbound);
    return new Promise((resolve, reject) => {
      const timer = clock.after(natsLimits.streamOpenMs, () =>
        stream.close(new AskTimeoutError(`timed out waiting for ${subject} to accept the stream`)),
      );
      const settle = (error?: Error) => {
        timer.cancel();
        this.#openings.delete(inbound);
        if (error) reject(error);
        else resolve(stream);
      };
      this.#openings.set(inbound, { stream, settle });
      void stream.closed.then((error) => settle(error ?? new NoResponderError(`${subject} closed the stream`)));
      if (!connection.publish(outbound, encodeEnvelope(kinds.open, open, true), inbound))
        stream.fail(new NoResponderError('NATS is unavailable'));
    });
  }

  /** Accepts streams on a subject. Unsubscribing rejects new streams and leaves existing ones open. */
  serve(subject: string, handler: StreamHandler): Subscription {
    const served = { isOver: false, open: 0 };
    const drainIfIdle = () => served.isOver && served.open === 0 && subscription.drain();
    const subscription: WireSubscription = this.dependencies.receiver.subscribe(
      this.dependencies.subjects.streamServerPattern(subject),
      (message, wire) => {
        if (message.kind !== kinds.open) return this.#handleFrame(wire, message);
        const stream = this.#acceptStream(subject, wire);
        if (!stream) return;
        if (served.isOver)
          return stream.close(new NoResponderError(`no responder for ${subject}: the handler was removed`));
        served.open++;
        void stream.closed.then(() => {
          served.open--;
          drainIfIdle();
        });
        stream.accept(message.fields[1] === true);
        handler(message.fields[0], stream);
      },
      { noResponder: (wire) => this.#handleNoResponders(wire) },
    );
    return {
      unsubscribe: () => {
        served.isOver = true;
        drainIfIdle();
      },
    };
  }

  close(): void {
    for (const stream of this.#streams.values()) stream.close(new Error('the bus was closed'));
  }

  #acceptStream(subject: string, wire: string): NatsStream | undefined {
    if (this.#streams.has(wire) || this.#streams.size >= natsLimits.streamsMax) return undefined;
    return this.#createStream(this.dependencies.subjects.streamReply(subject, wire), wire);
  }

  #handleFrame(wire: string, message: Envelope): void {
    const stream = this.#streams.get(wire);
    if (message.kind === kinds.accept) this.#openings.get(wire)?.settle();
    stream?.receive(message);
  }

  /**
   * The inbound subject is also the reply subject of outgoing frames, so that NATS reports here when the peer is no
   * longer subscribed.
   */
  #createStream(outbound: string, inbound: string): NatsStream {
    const { connection, clock } = this.dependencies;
    const stream = new NatsStream({
      clock,
      send: (bytes) => connection.publish(outbound, bytes, inbound),
      frameBytesMax: () => connection.payloadBytesMax - natsLimits.envelopeBytes,
      onClosed: () => this.#streams.delete(inbound),
    });
    this.#streams.set(inbound, stream);
    return stream;
  }

  #handleNoResponders(wire: string): void {
    const stream = this.#streams.get(wire);
    if (this.#openings.has(wire)) stream?.fail(new NoResponderError('no responder for the stream'));
    else stream?.fail(new Error('the remote side of the stream is gone'));
  }

  #subscribeOnce(pattern: string): void {
    if (this.#subscribedPatterns.has(pattern)) return;
    this.#subscribedPatterns.add(pattern);
    this.dependencies.receiver.subscribe(pattern, (message, wire) => this.#handleFrame(wire, message), {
      noResponder: (wire) => this.#handleNoResponders(wire),
    });
  }

  #failAll(reason: string): void {
    for (const stream of this.#streams.values()) stream.fail(new Error(reason));
  }
}
