/** Creates a BusStream that buffers the last `bytesMax` bytes written to it. */
import type { BusStream } from '../../bus/stream.js';

export function createTailStream(bytesMax: number): BusStream & { text(): string } {
  let kept = Buffer.alloc(0);
  return {
    async write(_channel, data) {
      kept = Buffer.concat([kept, data]).subarray(-bytesMax);
    },
    end() {},
    frames: (async function* () {})(),
    close() {},
    closed: new Promise(() => undefined),
    text: () => kept.toString(),
  };
}
