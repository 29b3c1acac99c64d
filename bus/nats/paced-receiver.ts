/**
 * Reassembles and acknowledges the pieces of paced transfers. An agent keeps what it has of an interrupted transfer. If
 * any host sends the same content again, as in the reply to a retried request, the transfer resumes where it stopped.
 */
import { MalformedMessageError } from '../codec.js';
import type { BusClock, BusTimer } from '../ports.js';
import type { Connection } from './connection.js';
import { natsLimits } from './limits.js';
import { PIECE_MISSED } from './paced-link.js';
import { encodeEnvelope, kinds, type Piece } from './wire.js';
import type { WireSubjects } from './wire-subjects.js';

/** Long enough for a short outage, the back-off that follows it, and a pod's retry. */
const KEEP_MS = 10 * 60_000;
/** The memory that a stored piece needs besides its data. It bounds a flood of tiny pieces. */
const PIECE_OVERHEAD_BYTES = 256;

interface Incomplete {
  readonly digest: string;
  readonly totalBytes: number;
  readonly parts: Uint8Array[];
  bytes: number;
  timer?: BusTimer;
}

export class PacedReceiver {
  /** The transfer that advanced last is at the end. */
  readonly #incomplete = new Map<string, Incomplete>();
  #memoryBytes = 0;

  constructor(
    private readonly connection: Pick<Connection, 'publish'>,
    private readonly subjects: WireSubjects,
    private readonly clock: BusClock,
    private readonly bytesMax: number = natsLimits.assemblyBytesMax,
  ) {}

  /**
   * Adds a piece that a subscription to `pattern` received on `wire`, and returns the message once it is complete.
   * Throws MalformedMessageError.
   */
  add(pattern: string, wire: string, piece: Piece): Buffer | undefined {
    const { transfer, offset, totalBytes, bytes, ackTo } = piece;
    if (!this.subjects.mayReply(wire, ackTo))
      throw new MalformedMessageError(`the sender is not allowed to use the reply subject ${ackTo}`);
    const end = offset + bytes.length;
    const acknowledge = (received: number) =>
      this.connection.publish(ackTo, encodeEnvelope(kinds.ack, transfer, end, received));
    const key = `${pattern} ${ackTo} ${transfer}`;
    const message = this.#take(key) ?? this.#begin(piece);
    if (offset > message.bytes || totalBytes !== message.totalBytes) {
      if (message.bytes > 0) this.#keep(key, message);
      acknowledge(PIECE_MISSED);
      return undefined;
    }
    if (end > message.bytes) {
      // Copy, because a view would retain the whole receive buffer.
      message.parts.push(Buffer.from(bytes.subarray(message.bytes - offset)));
      message.bytes = end;
    }
    acknowledge(message.bytes);
    if (message.bytes === totalBytes) return Buffer.concat(message.parts);
    this.#keep(key, message);
    return undefined;
  }

  clear(): void {
    for (const key of this.#incomplete.keys()) this.#take(key);
  }

  /** A host resumes nothing, because it would have to trust the digests of agents. */
  #begin({ digest, totalBytes, offset }: Piece): Incomplete {
    let longest: Incomplete = { digest, totalBytes, parts: [], bytes: 0 };
    if (this.subjects.role !== 'agent' || offset > 0) return longest;
    for (const other of this.#incomplete.values())
      if (other.digest === digest && other.totalBytes === totalBytes && other.bytes > longest.bytes) longest = other;
    return { digest, totalBytes, parts: [...longest.parts], bytes: longest.bytes };
  }

  #keep(key: string, message: Incomplete): void {
    message.timer = this.clock.after(KEEP_MS, () => this.#take(key));
    this.#incomplete.set(key, message);
    this.#memoryBytes += memoryOf(message);
    for (const stalest of this.#incomplete.keys()) {
      if (this.#memoryBytes <= this.bytesMax && this.#incomplete.size <= natsLimits.assembliesMax) return;
      this.#take(stalest);
    }
  }

  #take(key: string): Incomplete | undefined {
    const message = this.#incomplete.get(key);
    if (!message) return undefined;
    message.timer?.cancel();
    this.#incomplete.delete(key);
    this.#memoryBytes -= memoryOf(message);
    return message;
  }
}

const memoryOf = ({ bytes, parts }: Incomplete): number => bytes + parts.length * PIECE_OVERHEAD_BYTES;
