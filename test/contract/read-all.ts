/** Collects a stream's output, for tests that check it as a whole. */
import type { BusStream } from '../../bus/stream.js';

/** Returns the text of each channel once the stream has ended. */
export async function readAll(stream: BusStream): Promise<Map<number, string>> {
  const parts = new Map<number, Buffer[]>();
  for await (const { channel, data } of stream.frames) {
    parts.set(channel, [...(parts.get(channel) ?? []), Buffer.from(data)]);
  }
  return new Map([...parts].map(([channel, buffers]) => [channel, Buffer.concat(buffers).toString()]));
}
