/**
 * Splits messages that exceed the server's payload limit into numbered chunks, and reassembles them. Chunks from one
 * publisher on one subject arrive in order. If a chunk is lost, so is the message.
 */
import { MessageTooLargeError } from '../bus.js';
import { MalformedMessageError } from '../codec.js';
import type { BusClock, BusTimer } from '../ports.js';
import { natsLimits } from './limits.js';
import { type Chunk, encodeEnvelope, kinds } from './wire.js';

/** Returns the chunks, or the message itself if it fits. Throws MessageTooLargeError above `messageBytesMax`. */
export function splitIntoChunks(message: Buffer, payloadBytesMax: number, nextTransferId: () => string): Buffer[] {
  if (message.length <= payloadBytesMax) return [message];
  if (message.length > natsLimits.messageBytesMax)
    throw new MessageTooLargeError(
      `a message of ${message.length} bytes exceeds the bus limit of ${natsLimits.messageBytesMax} bytes`,
    );
  const size = payloadBytesMax - natsLimits.envelopeBytes;
  const count = Math.ceil(message.length / size);
  const id = nextTransferId();
  return Array.from({ length: count }, (_, index) =>
    encodeEnvelope(kinds.chunk, id, index, count, message.subarray(index * size, (index + 1) * size)),
  );
}

interface Assembly {
  readonly parts: Uint8Array[];
  readonly count: number;
  readonly startedMs: number;
  bytes: number;
  readonly timer: BusTimer;
}

export interface Assembled {
  readonly message: Uint8Array;
  /** The time since the first chunk arrived. */
  readonly elapsedMs: number;
}

export class ChunkAssembler {
  readonly #assemblies = new Map<string, Assembly>();
  #bytes = 0;

  constructor(
    private readonly clock: BusClock,
    private readonly bytesMax: number = natsLimits.assemblyBytesMax,
  ) {}

  get pending(): number {
    return this.#assemblies.size;
  }

  /**
   * Adds a chunk, and returns the message once it is complete. `source` distinguishes senders. Throws
   * MalformedMessageError if the chunks are inconsistent or too large in total.
   */
  add(source: string, chunk: Chunk): Assembled | undefined {
    const key = `${source} ${chunk.transfer}`;
    const assembly = this.#assemblies.get(key) ?? this.#begin(key, chunk);
    // The first chunk is missing: the subscription began mid-transfer, or the transfer was dropped.
    if (!assembly) return undefined;
    if (chunk.index !== assembly.parts.length || chunk.count !== assembly.count) {
      this.#drop(key);
      throw new MalformedMessageError(
        `received chunk ${chunk.index} of ${chunk.count} out of order, after ${assembly.parts.length} chunks`,
      );
    }
    assembly.parts.push(Buffer.from(chunk.bytes)); // Copy, because a view would retain the whole receive buffer.
    assembly.bytes += chunk.bytes.length;
    this.#bytes += chunk.bytes.length;
    if (assembly.bytes > Math.min(natsLimits.messageBytesMax, this.bytesMax)) {
      this.#drop(key);
      throw new MalformedMessageError('a chunked message exceeds the size limit');
    }
    if (assembly.parts.length < assembly.count) {
      this.#evictOldest(key);
      return undefined;
    }
    this.#drop(key);
    return { message: Buffer.concat(assembly.parts), elapsedMs: this.clock.monotonic() - assembly.startedMs };
  }

  clear(): void {
    for (const key of this.#assemblies.keys()) this.#drop(key);
  }

  #begin(key: string, chunk: Chunk): Assembly | undefined {
    if (chunk.index !== 0) return undefined;
    const timer = this.clock.after(natsLimits.assemblyMs, () => this.#drop(key));
    const assembly = { parts: [], count: chunk.count, startedMs: this.clock.monotonic(), bytes: 0, timer };
    this.#assemblies.set(key, assembly);
    return assembly;
  }

  /** Enforces the limits by dropping the oldest transfers, which are the most likely to have lost a chunk. */
  #evictOldest(exceptKey: string): void {
    for (const key of this.#assemblies.keys()) {
      if (this.#bytes <= this.bytesMax && this.#assemblies.size <= natsLimits.assembliesMax) return;
      if (key !== exceptKey) this.#drop(key);
    }
  }

  #drop(key: string): void {
    const assembly = this.#assemblies.get(key);
    if (!assembly) return;
    assembly.timer.cancel();
    this.#bytes -= assembly.bytes;
    this.#assemblies.delete(key);
  }
}
