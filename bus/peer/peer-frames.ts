/**
 * The frames of a direct connection between two buses: the length of the rest in four bytes, the kind, the lengths of
 * the subject and the reply subject in one byte each, both subjects, and the payload.
 */
import { MalformedMessageError } from '../codec.js';
import { natsLimits } from '../nats/limits.js';

export const frameKinds = { message: 0, noResponder: 1, ping: 2, pong: 3 } as const;

/** Small, so that a heartbeat never waits long behind one frame. Larger messages are split by the bus. */
export const PAYLOAD_BYTES_MAX = natsLimits.payloadBytesMin;
const LENGTH_BYTES = 4;
const HEAD_BYTES = 3;
const FRAME_BYTES_MAX = HEAD_BYTES + 2 * 255 + PAYLOAD_BYTES_MAX;

export interface PeerFrame {
  readonly kind: number;
  readonly wire: string;
  readonly reply: string;
  readonly payload: Uint8Array;
}

/** Returns undefined if a subject is too long. */
export function encodeFrame(
  kind: number,
  wire = '',
  reply = '',
  payload: Uint8Array = new Uint8Array(),
): Buffer | undefined {
  if (wire.length > 255 || reply.length > 255) return undefined;
  const subjects = Buffer.from(wire + reply, 'latin1');
  const head = Buffer.from([0, 0, 0, 0, kind, wire.length, reply.length]);
  head.writeUInt32BE(HEAD_BYTES + subjects.length + payload.length);
  return Buffer.concat([head, subjects, payload]);
}

export class FrameReader {
  #rest: Buffer = Buffer.alloc(0);

  /** Throws MalformedMessageError, after which the connection must be closed. */
  *read(chunk: Buffer): Generator<PeerFrame> {
    this.#rest = this.#rest.length > 0 ? Buffer.concat([this.#rest, chunk]) : chunk;
    while (this.#rest.length >= LENGTH_BYTES) {
      const length = this.#rest.readUInt32BE();
      if (length < HEAD_BYTES || length > FRAME_BYTES_MAX) throw new MalformedMessageError('invalid frame length');
      if (this.#rest.length < LENGTH_BYTES + length) return;
      const frame = this.#rest.subarray(LENGTH_BYTES, LENGTH_BYTES + length);
      this.#rest = this.#rest.subarray(LENGTH_BYTES + length);
      const wireEnd = HEAD_BYTES + frame[1]!;
      const replyEnd = wireEnd + frame[2]!;
      if (replyEnd > length) throw new MalformedMessageError('invalid subject length');
      const [wire, reply] = [
        frame.toString('latin1', HEAD_BYTES, wireEnd),
        frame.toString('latin1', wireEnd, replyEnd),
      ];
      yield { kind: frame[0]!, wire, reply, payload: frame.subarray(replyEnd) };
    }
    this.#rest = Buffer.alloc(0); // Otherwise an idle connection would retain its last chunk.
  }
}
