/** gRPC message framing in an HTTP/2 stream: a one-byte compression flag, a four-byte length, and the message. */

/** The default limit of the gRPC libraries. */
const MESSAGE_BYTES_MAX = 4 * 1024 ** 2;
const HEAD_BYTES = 5;

export function framed(message: Buffer): Buffer {
  const head = Buffer.alloc(HEAD_BYTES);
  head.writeUInt32BE(message.length, 1);
  return Buffer.concat([head, message]);
}

/** Reassembles messages from the chunks of a stream. */
export class Frames {
  #pieces: Buffer[] = [];
  #bytes = 0;
  /** The pieces are joined only once there are this many bytes, so that a long message is copied once. */
  #wantedBytes = HEAD_BYTES;

  constructor(private readonly messageBytesMax = MESSAGE_BYTES_MAX) {}

  /** Returns the messages that this chunk completes. Throws if a message is compressed or too long. */
  add(piece: Buffer): readonly Buffer[] {
    this.#pieces.push(piece);
    this.#bytes += piece.length;
    if (this.#bytes < this.#wantedBytes) return [];
    const messages: Buffer[] = [];
    let rest = Buffer.concat(this.#pieces);
    for (; rest.length >= (this.#wantedBytes = this.#frameBytes(rest)); rest = rest.subarray(this.#wantedBytes))
      messages.push(rest.subarray(HEAD_BYTES, this.#wantedBytes));
    [this.#pieces, this.#bytes] = [[rest], rest.length];
    return messages;
  }

  /** Returns the length of the first frame, or of its head while that is incomplete. */
  #frameBytes(bytes: Buffer): number {
    if (bytes.length < HEAD_BYTES) return HEAD_BYTES;
    const length = bytes.readUInt32BE(1);
    if (bytes[0] !== 0) throw new Error('received a compressed gRPC message, but compression was not negotiated');
    if (length > this.messageBytesMax)
      throw new Error(`a gRPC message of ${length} bytes exceeds the limit of ${this.messageBytesMax}`);
    return HEAD_BYTES + length;
  }
}
