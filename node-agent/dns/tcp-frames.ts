/** DNS over TCP prefixes each message with its two-byte length. */

export function framed(message: Buffer): Buffer {
  const length = Buffer.alloc(2);
  length.writeUInt16BE(message.length);
  return Buffer.concat([length, message]);
}

/**
 * Yields the messages of a stream. Buffers at most one message plus the rest of its last chunk, so a slow reader
 * applies backpressure.
 */
export async function* messagesIn(chunks: AsyncIterable<unknown>): AsyncGenerator<Buffer> {
  let parts: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of chunks) {
    if (!Buffer.isBuffer(chunk)) continue;
    parts.push(chunk);
    bytes += chunk.length;
    if (bytes < 2 || bytes < wantedBytes(parts)) continue;
    let rest = Buffer.concat(parts);
    while (rest.length >= 2 && rest.length >= rest.readUInt16BE(0) + 2) {
      const end = rest.readUInt16BE(0) + 2;
      yield rest.subarray(2, end);
      rest = rest.subarray(end);
    }
    parts = [rest];
    bytes = rest.length;
  }
}

/** Returns the size of the incoming message, including its length prefix. */
function wantedBytes(parts: Buffer[]): number {
  while (parts.length > 1 && parts[0]!.length < 2) parts.splice(0, 2, Buffer.concat(parts.slice(0, 2)));
  return parts[0]!.readUInt16BE(0) + 2;
}
