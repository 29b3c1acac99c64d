/** Adapts one channel of a BusStream to a Node Duplex, for code that expects a socket, such as HTTP and TLS. */
import { Duplex } from 'node:stream';
import type { BusStream } from './stream.js';

/**
 * An error from the peer destroys the Duplex with that error, and a clean close ends its readable side. Destroying the
 * Duplex closes the stream.
 */
export function toDuplex(stream: BusStream, channel: number): Duplex {
  const frames = stream.frames[Symbol.asyncIterator]();
  const duplex = new Duplex({
    read: () => void readNext(),
    write: (chunk: Uint8Array, _encoding, done) => {
      stream.write(channel, chunk).then(() => done(), done);
    },
    final: (done) => {
      stream.end(channel);
      done();
    },
    destroy: (error, done) => {
      stream.close();
      done(error);
    },
  });
  async function readNext(): Promise<void> {
    try {
      for (;;) {
        const { done, value } = await frames.next();
        if (done) break;
        if (value.channel !== channel) continue;
        duplex.push(value.data.length === 0 ? null : value.data);
        return;
      }
      const error = await stream.closed;
      if (error) duplex.destroy(error);
      else duplex.push(null);
    } catch (error) {
      duplex.destroy(error as Error);
    }
  }
  return duplex;
}
