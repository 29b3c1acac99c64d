/** gRPC message framing in an HTTP/2 stream: a one-byte compression flag, a four-byte length, and the message. */

/** The default limit of the gRPC libraries. */
const messageBytesMax = 4 * 1024 ** 2;
const HEAD_BYTES = 5;

export function framed(message: Buffer): Buffer {
  const head = Buffer.alloc(HEAD_BYTES);
  head.writeUInt32BE(message.length, 1);
  return Buffer.concat([head, message]);
}

/** Reassembles messages from the chunks of a stream. */
export class Frames {
  #bytes = Buffer.alloc(0);

  /** Returns the messages that this chunk completes. Throws if a message is compressed or too long. */
  add(piece: Buffer): readonly Buffer[] {
    this.#bytes = Buffer.concat([this.#bytes, piece]);
    const messages: Buffer[] = [];
    while (this.#bytes.length >= HEAD_BYTES) {
      const length = this.#bytes.readUInt32BE(1);
      if (this.#bytes[0] !== 0)
        throw new Error('received a compressed gRPC message, but compression was not negotiated');
      if (length > messageBytesMax)
        throw new Error(`a gRPC message of ${length} bytes exceeds the limit of ${messageBytesMax}`);
      if (this.#bytes.length < HEAD_BYTES + length) break;
      messages.push(this.#bytes.subarray(HEAD_BYTES, HEAD_BYTES + length));
      this.#bytes = this.#bytes.subarray(HEAD_BYTES + length);
    }
    return messages;
  }
}
