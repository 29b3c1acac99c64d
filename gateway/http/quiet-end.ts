/**
 * Finishes an HTTP/2 response without capturing a stack trace. The stream closes as soon as its last bytes are handed
 * to the socket. When that write completes, Node creates an Error for `end` callbacks, although there are none. Its
 * stack trace would be a tenth of the cost of a small request.
 */
import type { Writable } from 'node:stream';

/** The saved Error.stackTraceLimit while it is overridden, otherwise undefined. */
let frames: number | undefined;

/** Writes `bytes` and ends the stream. Errors are emitted on the stream, as with `end`. */
export function endQuietly(stream: Writable, bytes: Uint8Array): void {
  stream.write(bytes, withoutStack);
  stream.end();
}

/** Node calls this just before it creates the Error, in the same tick, with no other code in between. */
function withoutStack(): void {
  if (frames !== undefined) return;
  frames = Error.stackTraceLimit;
  Error.stackTraceLimit = 0;
  process.nextTick(withStack);
}

function withStack(): void {
  Error.stackTraceLimit = frames as number;
  frames = undefined;
}
